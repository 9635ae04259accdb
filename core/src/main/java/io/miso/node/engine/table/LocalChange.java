package io.miso.node.engine.table;

import io.miso.node.engine.debounce.Delta;

/**
 * The local changes of one replica in one replication interval. They are on disk.
 *
 * @param joinsPrevious true if a transaction changed this replica and the previous one in a list
 */
public record LocalChange(CrdtHandle replica, Delta delta, boolean joinsPrevious) {
  /** Returns false if a crash could undo the changes, after which this node would reuse their dots. */
  public boolean isOnDisk() {
    // A delta with gaps has no versions, and passes.
    return delta.versions().to() <= replica.durable().version();
  }
}
