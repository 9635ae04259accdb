package io.miso.node.engine.object;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.Intake.Incoming;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The join of a peer's large state with a large replica. A worker computes it from a snapshot, while
 * the replica keeps serving operations. The loop then joins only their deltas into the result.
 */
final class LargeJoin {
  /** A join takes time in proportion to the smaller state. Up to this weight it runs on the loop. */
  static final long MAX_WEIGHT_ON_LOOP = 32 * 1024;

  /** A small state can still remove many elements, one for each dot of its causal context. */
  private static final long MAX_DOTS_ON_LOOP = 2_000;

  /** If the replica keeps changing in ways that no small delta describes, the loop finally joins it. */
  private static final int MAX_ATTEMPTS = 4;

  private final Replica replica;
  private final Incoming theirs;
  private final Crdt<?> snapshot;

  /** The deltas since the snapshot; null if they are large, or do not describe all changes. */
  private @Nullable List<Crdt<?>> deltas = new ArrayList<>();

  private long deltaWeight;

  /** Set by the worker. Null if the join failed; the snapshot itself if the peer's state adds nothing. */
  private @Nullable Crdt<?> joined;

  private LargeJoin(Replica replica, Incoming theirs) {
    this.replica = replica;
    this.theirs = theirs;
    this.snapshot = replica.published().state();
  }

  /** Computes the large joins of states whose names are in memory, and passes them to an action. Runs it at once if there are none. */
  static void prepare(ObjectCore object, List<Incoming> states, Consumer<List<LargeJoin>> action) {
    prepare(object, states, action, MAX_ATTEMPTS);
  }

  private static void prepare(
      ObjectCore object, List<Incoming> states, Consumer<List<LargeJoin>> action, int attempts) {
    List<LargeJoin> joins = new ArrayList<>(0);
    for (Incoming theirs : states) {
      Replica replica = isLarge(theirs.state()) ? object.find(theirs.key()) : null;
      if (replica != null && replica.published().weight() > MAX_WEIGHT_ON_LOOP) {
        joins.add(new LargeJoin(replica, theirs));
      }
    }
    if (joins.isEmpty()) {
      action.accept(joins);
      return;
    }
    Shard shard = object.shard();
    List<Runnable> unpins =
        states.stream().map(each -> object.backlog().pin(each.key().name())).toList();
    shard.largeJoins.addAll(joins);
    shard.offload(shard.workers.bulkLoader(), () -> compute(joins), computed -> {
      if (attempts > 1 && computed.stream().anyMatch(join -> join.deltas == null)) {
        prepare(object, states, action, attempts - 1);
      } else {
        action.accept(computed);
      }
      shard.largeJoins.removeAll(computed);
      unpins.forEach(Runnable::run);
    });
  }

  private static boolean isLarge(Crdt<?> theirs) {
    return theirs.weight() > MAX_WEIGHT_ON_LOOP
        || theirs.context().hasMoreDotsThan(MAX_DOTS_ON_LOOP);
  }

  /** Runs on a worker. */
  private static List<LargeJoin> compute(List<LargeJoin> joins) {
    for (LargeJoin join : joins) {
      try {
        Crdt<?> all = Crdt.join(join.snapshot, join.theirs.state());
        join.joined = all.equals(join.snapshot) ? join.snapshot : all;
      } catch (RuntimeException bug) {
        // The loop repeats the join, and reports its failure without stopping the node.
        join.joined = null;
      }
    }
    return joins;
  }

  /**
   * Notes a new version of any replica of the shard.
   *
   * @param delta null if the new state is not a join of the previous one
   */
  void published(Replica changed, @Nullable Crdt<?> delta) {
    if (deltas == null || !replica.equals(changed)) {
      return;
    }
    deltaWeight += delta == null ? 0 : delta.weight();
    if (delta == null || deltaWeight > MAX_WEIGHT_ON_LOOP) {
      deltas = null;
    } else {
      deltas.add(delta);
    }
  }

  /** Returns the join of a replica's latest state with a peer's state, from a prepared join if there is one. */
  @SuppressWarnings("ReferenceEquality") // comparing contents would cost as much as the join
  static Crdt<?> join(Replica replica, Crdt<?> latest, Incoming theirs, List<LargeJoin> prepared) {
    for (LargeJoin each : prepared) {
      Crdt<?> all = each.joined;
      if (each.theirs == theirs && each.replica == replica && each.deltas != null && all != null) {
        if (all == each.snapshot) {
          return latest;
        }
        for (Crdt<?> delta : each.deltas) {
          all = Crdt.join(all, delta);
        }
        return all;
      }
    }
    return Crdt.join(latest, theirs.state());
  }
}
