package io.miso.node.storage;

import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.DirtyReplicas;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.recovery.JournalReplay;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The replicas that a start has replayed without writing their checkpoints. The engine creates them on its event loops, and the thread that commits then
 * counts them as dirty.
 *
 * <p>Invariant: no journal entry is deleted until it has counted all of them.
 */
final class ReplayedReplicas {
  private record Loaded(CrdtHandle replica, long version, long growth, boolean lacksDeltas) {}

  private final Storage storage;
  private final LifeStorage life;
  private final Queue<Loaded> loaded = new ConcurrentLinkedQueue<>();
  private int awaited;

  ReplayedReplicas(Storage storage, LifeStorage life) {
    this.storage = storage;
    this.life = life;
  }

  /** Returns a replica for the engine. Call this before the first commit. */
  SavedCrdt add(CrdtKey key, JournalReplay.Outcome outcome) throws IOException {
    StoredState stored = Objects.requireNonNull(outcome.state());
    List<ReplicaCodec.LazyState> unapplied = outcome.unapplied();
    boolean lacksDeltas = !unapplied.isEmpty();
    long growth = outcome.growth();
    if (lacksDeltas) {
      life.repairs.applyLater(key, unapplied);
    }
    awaited++;
    return new SavedCrdt(
        key,
        outcome.position(),
        stored.state(),
        StoredReplicas.digestOf(stored.state()),
        outcome.position() < storage.writersFrom() ? null : stored.writer(),
        storage.isStrict() ? stored.sessions() : List.of(),
        false,
        replica -> {
          replica.beginCheckpoint();
          if (lacksDeltas) {
            replica.setDamage(Damage.SUSPECTED);
          }
          loaded.add(new Loaded(replica, replica.durable().version(), growth, lacksDeltas));
        });
  }

  /** Counts the replicas that the engine has created since the last call. Returns true if none is missing. */
  boolean adopt(DirtyReplicas dirty) {
    while (awaited > 0 && !loaded.isEmpty()) {
      Loaded next = loaded.remove();
      awaited--;
      dirty.journaledWithoutDelta(next.replica, storage.journal().first());
      dirty.grew(next.replica, next.growth);
      life.checkpointer.unsavedPages.update(next.replica, next.replica.durable());
      if (next.lacksDeltas) {
        life.checkpointer.withhold(next.replica, next.version);
      }
    }
    return awaited == 0;
  }
}
