package io.miso.node.replication.log;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;

/**
 * One replica's part of a {@link LogEntry}.
 *
 * @param joinsPrevious true if one transaction changed this replica and that of the previous record
 */
public record LogRecord(CrdtKey key, Kind kind, Delta delta, boolean joinsPrevious) {

  /** Tags and lengths around a state, and the replica id in it. */
  private static final int OVERHEAD = 40;

  /** What a record contains. */
  public enum Kind {
    /** Local changes. */
    DELTA,
    /** A part of a delta that is too large for one entry. */
    PART,
    /** Such a part that must follow the acknowledgement of the others. See {@link Parts}. */
    REMOVALS,
    /** The whole state of a deleted CRDT. */
    TOMBSTONE,
    /** The whole state of a live CRDT, in a scan or in place of an outdated record. */
    STATE;

    public boolean isPart() {
      return this == PART || this == REMOVALS;
    }

    public boolean isFull() {
      return this == TOMBSTONE || this == STATE;
    }
  }

  /** Returns an estimate of the record's size in bytes. */
  public long weight() {
    return weight(key, delta.state().weight());
  }

  /** Returns an estimate of the bytes that a state of some {@link Crdt#weight} and its address take in a batch. */
  public static long weight(CrdtKey key, long stateWeight) {
    return stateWeight
        + key.object().function().length()
        + key.object().objectId().length()
        + key.name().length()
        + OVERHEAD;
  }
}
