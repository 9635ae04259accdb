package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;

/** Deltas that a test makes up, and that say nothing of versions. */
public final class Deltas {
  private Deltas() {}

  public static Delta of(Crdt<?> state) {
    return of(state, 0);
  }

  public static Delta of(Crdt<?> state, long sinceMs) {
    return new Delta(state, sinceMs, Versions.UNKNOWN);
  }
}
