package io.miso.node.operation;

import java.time.Duration;
import java.util.List;

/**
 * Which nodes that run the function have what was held when {@code sync} or {@code deliver} was called.
 *
 * @param missing are connected and did not acknowledge in time, have no room for it on their heap, or run a release that lacks one of its types
 * @param unreachable had no stream or were suspected when asked, or their stream broke before they acknowledged: nobody waits for them,
 *     nor for their return
 */
public record SyncResult(
    List<NodeInfo> acknowledged, List<NodeInfo> missing, List<NodeInfo> unreachable) {

  /** That a client may wait for other nodes. */
  public static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

  /**
   * A node.
   *
   * @param nodeId 32 hex digits
   * @param address {@code host:port}
   */
  public record NodeInfo(String nodeId, String name, String address) {}

  /** Every node that runs the function has it, or as many as were enough. */
  public boolean complete() {
    return missing.isEmpty() && unreachable.isEmpty();
  }
}
