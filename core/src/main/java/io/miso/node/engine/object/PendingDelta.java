package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import org.jspecify.annotations.Nullable;

/** The unsent local changes of one replica, joined. In a {@link Shipment}, it belongs to the thread that publishes it. */
final class PendingDelta {
  final Replica replica;
  final UnsentNumbers.Group group;

  /** True if a transaction changed the replica together with another. */
  boolean isOfTransaction;

  private final long sinceMs;

  /** Null until the first change is added. */
  private @Nullable DeltaSeries deltas;

  private @Nullable Versions versions;

  PendingDelta(Replica replica, long sinceMs) {
    this.replica = replica;
    this.group = replica.object().function.unsent.add(replica.object().shard().lastMark);
    this.sinceMs = sinceMs;
  }

  void add(Crdt<?> later, Versions laterVersions) {
    deltas = DeltaSeries.plus(deltas, later);
    versions = versions == null ? laterVersions : versions.and(laterVersions);
  }

  Delta toDelta() {
    return new Delta(requireNonNull(deltas).join(), sinceMs, requireNonNull(versions));
  }
}
