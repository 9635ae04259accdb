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
    /** The whole state of a deleted CRDT. */
    TOMBSTONE,
    /** The whole state of a live CRDT, in a scan. */
    STATE
  }

  /** Returns an estimate of the record's size in bytes. */
  public long weight() {
    return weight(key, delta.state());
  }

  /** Returns an estimate of the bytes that a state and its address take in a batch. */
  public static long weight(CrdtKey key, Crdt<?> state) {
    return state.weight()
        + key.object().function().length()
        + key.object().objectId().length()
        + key.name().length()
        + OVERHEAD;
  }
}
