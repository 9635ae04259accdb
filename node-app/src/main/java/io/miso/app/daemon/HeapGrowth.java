package io.miso.app.daemon;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.miso.node.MisoNode;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;

/**
 * Lets G1 enlarge the heap ahead of time only for live data.
 *
 * <p>G1 applies the launcher's free ratio after each marking, when the garbage still counts as used. Constant overwrites would therefore enlarge the heap by half in each
 * cycle. Without that ratio, a heap whose data grows would be marked all the time.
 */
final class HeapGrowth {
  private static final String OPTION = "MinHeapFreeRatio";

  /** The value in the launcher's java.sh. Any other is the user's choice, and stays. */
  private static final String LAUNCHER_RATIO = "55";

  /** Marking starts at 70%, so data below this share of the heap leaves enough room for garbage. */
  private static final int CROWDED_PERCENT = 45;

  private static final Duration INTERVAL = Duration.ofMillis(500);

  private HeapGrowth() {}

  /** Adjusts the option for as long as the node runs. Does nothing with other collectors. */
  static void follow(MisoNode node) {
    ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals("G1 Old Gen"))
        .forEach(old -> follow(node, old));
  }

  private static void follow(MisoNode node, MemoryPoolMXBean old) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (jvm.getVMOption(OPTION).getValue().equals(LAUNCHER_RATIO)) {
      Runnable adjust = () -> jvm.setVMOption(
          OPTION,
          freeRatio(
              old.getCollectionUsage().getUsed(),
              node.liveHeapBytes(),
              Runtime.getRuntime().totalMemory()));
      node.system()
          .scheduler()
          .scheduleWithFixedDelay(INTERVAL, INTERVAL, adjust, node.system().executionContext());
    }
  }

  /**
   * Returns the option's value.
   *
   * @param survivedBytes the old generation after its last collection, or 0 before the first
   * @param dataBytes the node's estimate of the live heap, which also grows between collections
   */
  static String freeRatio(long survivedBytes, long dataBytes, long heapBytes) {
    boolean hasRoom =
        survivedBytes > 0 && Math.max(survivedBytes, dataBytes) < heapBytes / 100 * CROWDED_PERCENT;
    return hasRoom ? "0" : LAUNCHER_RATIO;
  }
}
