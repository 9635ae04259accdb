package io.miso.node.replication.sync;

/** How the wait for one peer to store data has ended. */
public enum SyncOutcome {
  /** The peer has the data: on its disk, unless it has no storage. */
  SAVED,
  /** The peer has the data only in memory, because it cannot write to its disk. */
  UNSAVED,
  /** The peer lacks some of the data, because its heap is full or the grant excludes it. */
  INCOMPLETE,
  /** The peer is reachable, but has not announced that it wants the function. */
  UNANNOUNCED,
  /** The peer is unreachable, or the delivery was interrupted. */
  FAILED;

  /** Returns true if the peer cannot store the data, by whichever route it arrives. */
  boolean isRefusal() {
    return this == UNSAVED || this == INCOMPLETE;
  }
}
