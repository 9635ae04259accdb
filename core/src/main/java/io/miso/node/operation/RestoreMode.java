package io.miso.node.operation;

/**
 * Which peers a node asks before the first operation on a name that it does not have. The mode applies once the node has caught up with
 * its peers on the function; until then, it asks all of them.
 */
public enum RestoreMode {
  /** Asks the peers whose round trip is below {@code miso.restore.near}. */
  NEAR,

  /** Like {@link #NEAR}, but a write that does not depend on earlier state asks no peer. */
  READS,

  /** Asks no peer. */
  NEVER,

  /** Asks all reachable peers that hold the function, also about a name that arrived by replication. */
  ALWAYS
}
