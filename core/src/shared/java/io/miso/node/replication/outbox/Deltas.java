package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import java.util.List;

/** Deltas that a test makes up, and that say nothing of versions. */
public final class Deltas {
  private Deltas() {}

  public static Delta of(Crdt<?> state) {
    return of(state, 0);
  }

  public static Delta of(Crdt<?> state, long sinceMs) {
    return new Delta(state, sinceMs, Versions.UNKNOWN);
  }

  /** Returns a log entry with one delta. */
  public static LogEntry entry(CrdtKey key, Delta delta) {
    return LogEntry.of(
        key.object().function(), List.of(new LogRecord(key, LogRecord.Kind.DELTA, delta, false)));
  }
}
