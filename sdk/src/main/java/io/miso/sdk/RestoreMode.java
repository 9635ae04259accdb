package io.miso.sdk;

/**
 * Which peers the node asks before the first operation on a name that it does not have. A client's choice overrides the node's setting
 * {@code miso.restore.mode}. A node that has not yet caught up on the function asks all its peers in every mode.
 */
public enum RestoreMode {
  /** The node's setting applies. */
  NODE_DEFAULT,

  /** Asks the peers whose round trip is below {@code miso.restore.near}, which is 5 ms by default. */
  NEAR,

  /** Like {@link #NEAR}, but a write that does not depend on earlier state asks no peer. */
  READS,

  /** Asks no peer. */
  NEVER,

  /** Asks all reachable peers that hold the function, even about a name that the node has. Like the other modes, it affects only the first operation on a name, so later reads can be stale. */
  ALWAYS
}
