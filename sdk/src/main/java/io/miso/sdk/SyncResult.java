package io.miso.sdk;

import java.util.List;

/**
 * The result of {@link StatefulObject#sync}: which of the nodes that run the function have the
 * state that the local node held at the time of the call.
 *
 * @param acknowledged the peers that have the complete state
 * @param missing connected peers that did not acknowledge in time, cannot write to their disk, or have reached their heap
 *     limit
 * @param unreachable peers that were disconnected, or lost their connection before they
 *     acknowledged. The node did not wait for them; they receive the state when they reconnect.
 */
public record SyncResult(
    List<NodeInfo> acknowledged, List<NodeInfo> missing, List<NodeInfo> unreachable) {

  public SyncResult {
    acknowledged = List.copyOf(acknowledged);
    missing = List.copyOf(missing);
    unreachable = List.copyOf(unreachable);
  }

  /** Returns true if every node that is known to run the function has the state. */
  public boolean complete() {
    return missing.isEmpty() && unreachable.isEmpty();
  }
}
