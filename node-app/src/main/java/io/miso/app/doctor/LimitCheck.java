package io.miso.app.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.HeapStatus;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.settings.Limit;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether a node is short of memory or file descriptors, or has reached a configured limit.
 */
final class LimitCheck {
  private static final Finding.Check CHECK = new Finding.Check("limits");

  /** A node's maximum number of connections, plus the descriptors that it keeps free. */
  private static final long ENOUGH_FILES = 2_100;

  /** A percentage of the heap that is available for states. */
  private static final int NEARLY_FULL_PERCENT = 90;

  private LimitCheck() {}

  /**
   * Checks a running node.
   *
   * @param heapPercent how much of the heap may be in use (miso.limits.heap)
   */
  static List<Finding> ofNode(StatusResponse status, int heapPercent) {
    List<Finding> findings = new ArrayList<>();
    HeapStatus heap = status.getHeap();
    long usable = heap.getMostBytes() / 100 * heapPercent;
    if (heap.getFull()) {
      findings.add(CHECK.fault(
          "the node's heap is full, so it rejects writes that need more memory",
          "raise -Xmx in its MISO_JAVA_OPTS, or delete data (docs/memory.md)"));
    } else if (heap.getLiveBytes() > usable / 100 * NEARLY_FULL_PERCENT && usable > 0) {
      findings.add(CHECK.warning(
          "the node's heap is nearly full",
          "raise -Xmx in its MISO_JAVA_OPTS before it rejects writes (docs/memory.md)"));
    }
    for (String cause : List.of("disk", "quota")) {
      List<String> full = status.getFunctionsList().stream()
          .filter(function -> function.getFull().equals(cause))
          .map(FunctionStatus::getFunction)
          .toList();
      if (!full.isEmpty()) {
        findings.add(CHECK.fault(
            "a full " + cause + " keeps these functions from growing: " + String.join(", ", full),
            "delete data, or enlarge the " + cause + " (docs/storage.md)"));
      }
    }
    for (LimitStatus limit : status.getLimitsList()) {
      findings.add(CHECK.warning(
          "rejections by " + Limit.documentedNameOf(limit.getSetting())
              + " since the node started: " + limit.getRefused(),
          "reduce the load or raise the limit (docs/limits.md)"));
    }
    if (findings.isEmpty()) {
      findings.add(CHECK.ok("the node has rejected no requests and has free heap"));
    }
    return findings;
  }

  /** Returns the open-file limit of a process started from here. */
  static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  static Finding ofOpenFiles(long most) {
    return most < ENOUGH_FILES
        ? CHECK.warning(
            "a node started here can open only " + most + " files, and needs one per connection",
            "raise 'ulimit -n' to " + ENOUGH_FILES + " or more")
        : CHECK.ok("a node started here can open enough files");
  }
}
