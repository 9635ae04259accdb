package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.CounterRun;
import org.jspecify.annotations.Nullable;

/** The unsent local changes of one replica, joined. In a {@link Shipment}, it belongs to the thread that publishes it. */
final class PendingDelta {
  final Replica replica;
  final UnsentNumbers.Group group;

  /** True if a transaction changed the replica together with another. */
  boolean isOfTransaction;

  private final long sinceMs;

  /** The deltas before {@link #additions}; null if there are none. */
  private @Nullable DeltaSeries deltas;

  private @Nullable Versions versions;

  /** The last of the additions since the previous delta. Its delta contains theirs. */
  private @Nullable CounterRun additions;

  /** The version before the first of these additions. */
  private long beforeAdditions;

  PendingDelta(Replica replica, long sinceMs) {
    this.replica = replica;
    this.group = replica.object.function.unsent.add(replica.object.shard().lastMark);
    this.sinceMs = sinceMs;
  }

  void add(Crdt<?> later, Versions laterVersions) {
    joinAdditions();
    deltas = DeltaSeries.plus(deltas, later);
    versions = versions == null ? laterVersions : versions.and(laterVersions);
  }

  void add(CounterRun latest, long from) {
    // After a gap, a peer's state or a purge lies between the two additions.
    if (additions == null || additions.version() != from) {
      joinAdditions();
      beforeAdditions = from;
    }
    additions = latest;
  }

  private void joinAdditions() {
    CounterRun last = additions;
    if (last != null) {
      additions = null;
      add(last.delta(), new Versions(beforeAdditions, last.version()));
    }
  }

  Delta toDelta() {
    if (deltas == null && additions != null) {
      return new Delta(
          additions.delta(), sinceMs, new Versions(beforeAdditions, additions.version()));
    }
    joinAdditions();
    return new Delta(requireNonNull(deltas).join(), sinceMs, requireNonNull(versions));
  }
}
