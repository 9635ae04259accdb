package io.miso.node.engine.table;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.replica.Published;

/**
 * The local changes of one replica in one replication interval. They are on disk.
 *
 * @param after the replica's state after these changes
 * @param joinsPrevious true if a transaction changed this replica and the previous one in a list
 */
public record LocalChange(CrdtHandle replica, Delta delta, Published after, boolean joinsPrevious) {
  /** Returns false if a crash could undo the changes, after which this node would reuse their dots. */
  public boolean isOnDisk() {
    return after.version() <= replica.durable().version();
  }

  /** Returns the same changes, in another list. */
  public LocalChange joiningPrevious(boolean joins) {
    return new LocalChange(replica, delta, after, joins);
  }
}
