package io.miso.node.engine.eviction;

import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.LifeCycle;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.replica.Published;
import java.util.ArrayList;
import java.util.List;

/**
 * Evicts the replicas that the {@link Sweeper} selects, after having them checkpointed if necessary.
 * A replica that cannot be evicted is packed.
 *
 * <p>Under memory pressure it also keeps writes from outrunning eviction. Each replica that enters
 * memory adds two to a debt, and each eviction pays one. Writes wait while the debt exceeds an
 * allowance, and the end of a sweep cancels it. A sweep that starts with n evictable replicas
 * therefore ends with at most n / 2 plus the allowance.
 */
final class Evictor {
  /** The replicas per request to storage, which are also evicted in one message. */
  private static final int BATCH = 256;

  /** The sweep pauses while this many replicas wait for their checkpoints. */
  private static final int MAX_AWAITED = 64 * BATCH;

  /** Small enough that a few seconds of writes always fit; a larger one gains nothing. */
  private static final long MAX_ALLOWANCE = 50_000;

  /** A larger state is encoded on a worker. */
  private static final long MAX_PACKED_ON_LOOP = 4 * 1024;

  private final Shard shard;
  private final Sweeper sweeper;
  private final EngineScope scope;
  private List<Replica> batch = new ArrayList<>();
  private int awaited;
  private long debt;
  private volatile boolean behind;

  Evictor(Shard shard, Sweeper sweeper) {
    this.sweeper = sweeper;
    this.shard = shard;
    this.scope = shard.scope;
  }

  /** Evicts or packs a passivated replica or a tombstone that has no pending changes. */
  void shrink(Replica replica) {
    if (!scope.durability().keeps()
        || !replica.mayLeave()
        || !replica.namesakes().isEmpty()) {
      pack(replica);
    } else if (!evict(replica)) {
      batch.add(replica);
      if (batch.size() == BATCH) {
        flush();
      }
    }
  }

  /** Requests the checkpoints that have not been requested yet. */
  void flush() {
    if (batch.isEmpty()) {
      return;
    }
    List<Replica> replicas = batch;
    batch = new ArrayList<>();
    awaited += replicas.size();
    long[] versions =
        replicas.stream().mapToLong(each -> each.published().version()).toArray();
    scope
        .durability()
        .stored()
        .checkpoint(replicas, () -> shard.tell(() -> checkpointed(replicas, versions)));
  }

  private void checkpointed(List<Replica> replicas, long[] versions) {
    awaited -= replicas.size();
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.get(i);
      if (replica.published().version() == versions[i]
          && (replica.state() == LifeCycle.PASSIVATED || replica.state() == LifeCycle.TOMBSTONE)
          && replica.pending() == null
          && !replica.object().isPinned(replica)) {
        if (!evict(replica)) {
          pack(replica);
        }
        replica.object().release();
      }
    }
    sweeper.resume();
  }

  private boolean evict(Replica replica) {
    if (!replica.object().evict(replica)) {
      return false;
    }
    scope.heap().left();
    setDebt(Math.max(0, debt - 1));
    return true;
  }

  private void pack(Replica replica) {
    if (replica.mayPack()) {
      Published state = replica.published();
      if (state.weight() <= MAX_PACKED_ON_LOOP) {
        state.pack();
      } else {
        shard.workers.scanner().tell(state::pack);
      }
      scope.heap().left();
    }
  }

  boolean isSaturated() {
    return awaited >= MAX_AWAITED;
  }

  boolean isIdle() {
    return awaited == 0;
  }

  /** Counts a replica that was created or loaded. */
  void entered() {
    if (scope.heap().isTight() && scope.durability().keeps()) {
      setDebt(debt + 2);
      if (debt > allowance() / 2) {
        sweeper.startSoon();
      }
    }
  }

  void sweepEnded() {
    setDebt(0);
  }

  /** Returns true if writes should wait for evictions. Thread-safe. */
  boolean isBehind() {
    return behind;
  }

  private void setDebt(long next) {
    debt = next;
    boolean now = next > allowance();
    if (behind != now) {
      behind = now;
    }
  }

  private long allowance() {
    return Math.max(2 * BATCH, Math.min(MAX_ALLOWANCE, scope.heap().spareReplicas()));
  }
}
