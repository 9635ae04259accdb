package io.miso.node.replication.log;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Packing;

/**
 * One replica's part of a {@link LogEntry}.
 *
 * @param joinsPrevious true if one transaction changed this replica and that of the previous record
 */
public record LogRecord(CrdtKey key, Kind kind, Delta delta, boolean joinsPrevious) {

  /** What a record contains. */
  public enum Kind {
    /** Local changes. */
    DELTA,
    /** The whole state of a deleted CRDT. */
    TOMBSTONE,
    /** The whole state of a live CRDT, in a bulk transfer. */
    STATE
  }

  /** Returns an estimate of the record's size in bytes. */
  public long weight() {
    return Packing.Outgoing.Item.weight(key, delta.state());
  }
}
