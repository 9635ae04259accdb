package io.miso.node.engine.transaction;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.object.Backlog;
import io.miso.node.engine.table.CrdtHandle;

/** The knowledge of a key that a step of a Redis command needs (docs/adr/0035-initial-fetch.md). */
public enum FetchNeed {
  /** Whether the key exists. */
  EXISTENCE,
  VALUE,
  /** All writes to the key, because the step may remove them. */
  WRITES;

  /** Returns true if this node's own writes meet the need. The fetch is then left to a later step. */
  public boolean isMetLocally(String name, CrdtHandle replica, UncommittedChanges changes) {
    if (this == WRITES
        || !replica.namesakes().isEmpty()
        || Backlog.isSlowToUse(replica.published())) {
      return false;
    }
    return this == EXISTENCE ? changes.hasContent(name) : isAssigned(replica, changes);
  }

  /** Returns true if a Redis string has an assigned value, which overrides what peers had before. */
  private static boolean isAssigned(CrdtHandle replica, UncommittedChanges changes) {
    return replica.type() == CrdtType.COUNTING_REGISTER
        && ((CountingRegister) changes.visible(replica)).isAssigned();
  }
}
