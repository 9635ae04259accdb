package io.miso.node.storage.space;

import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.heap.FunctionRoom;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the disk, and tells a {@link FunctionRoom} which functions must not grow. It reads the disk, so it needs a thread of its own. */
public final class DiskWatch implements Runnable {
  public static final Duration INTERVAL = Duration.ofMillis(250);

  /** While the disk has space, a function without a quota is measured only for reports. */
  private static final int RUNS_PER_REPORT = 20;

  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

  private final Reserve reserve;
  private final FunctionSizes sizes;
  private final Map<String, Long> quotas;
  private final Supplier<Set<String>> functions;
  private final FunctionRoom room;
  private Fullness withoutSpace = Fullness.NONE;
  private Fullness overQuota = Fullness.NONE;
  private long runs;

  /** @param functions returns the functions that have data on this node */
  public DiskWatch(
      NodeSettings.Storage settings,
      FunctionSizes sizes,
      Supplier<Set<String>> functions,
      FunctionRoom room) {
    this.reserve = new Reserve(settings.directory());
    this.sizes = sizes;
    this.quotas = settings.quotas();
    this.functions = functions;
    this.room = room;
  }

  @Override
  public void run() {
    DiskSpace space = reserve.space();
    Set<String> present = functions.get();
    try {
      measure(present, space.isLow() || runs++ % RUNS_PER_REPORT == 0);
    } catch (IOException e) {
      LOG.debug(
          "cannot measure the functions; their last sizes apply",
          e); // Storage reports a failed store.
    }
    Fullness disk = space.refused(present, sizes::bytesOf);
    Fullness quota = Fullness.of(quotas.keySet().stream()
        .filter(function -> sizes.bytesOf(function) >= quotaOf(function))
        .toList());
    if (!disk.equals(withoutSpace) || !quota.equals(overQuota)) {
      room.setDisk(disk, quota);
      report(
          withoutSpace,
          disk,
          "the disk has only " + (space.freeBytes() >> 20) + " MB free",
          "the disk has space again");
      report(
          overQuota,
          quota,
          "a disk quota is used up (miso.storage.quotas)",
          "all functions are within their quotas again");
      withoutSpace = disk;
      overQuota = quota;
    }
    try {
      reserve.adjust(space);
    } catch (IOException e) {
      LOG.debug(
          "cannot adjust the reserve; retrying",
          e); // Storage reports a disk that cannot be written.
    }
  }

  private void measure(Set<String> present, boolean measuresAll) throws IOException {
    sizes.retain(present);
    for (String function : present) {
      if (measuresAll || quotas.containsKey(function)) {
        sizes.measure(function, quotaOf(function));
      }
    }
  }

  private long quotaOf(String function) {
    return quotas.getOrDefault(function, Long.MAX_VALUE);
  }

  private static void report(Fullness before, Fullness now, String cause, String recovery) {
    if (now.isFull() && !now.equals(before)) {
      LOG.warn(
          "{}. Rejecting writes that enlarge {}; reads and removals continue.",
          cause,
          now.only().isEmpty() ? "any function" : new TreeSet<>(now.only()));
    } else if (!now.isFull() && before.isFull()) {
      LOG.info(recovery);
    }
  }
}
