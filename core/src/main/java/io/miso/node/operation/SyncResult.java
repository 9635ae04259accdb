package io.miso.node.operation;

import java.time.Duration;
import java.util.List;

/**
 * Reports which peers that run the function have the state that this node had when {@code sync} or
 * {@code deliver} was called.
 *
 * @param missing connected peers that did not acknowledge in time, have a full heap or disk, or run a
 *     release that lacks one of the types
 * @param unreachable peers that were disconnected or suspected at the call, or whose stream broke
 *     before they acknowledged; the call does not wait for them to return
 */
public record SyncResult(
    List<NodeInfo> acknowledged, List<NodeInfo> missing, List<NodeInfo> unreachable) {

  /** The longest time that a client may wait for peers. */
  public static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

  /**
   * A node.
   *
   * @param nodeId 32 hex digits
   * @param address {@code host:port}
   */
  public record NodeInfo(String nodeId, String name, String address) {}

  /** Returns whether all peers that run the function, or the requested number, have the state. */
  public boolean complete() {
    return missing.isEmpty() && unreachable.isEmpty();
  }
}
