package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Additions;
import io.miso.node.engine.table.Replication;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One debounce timer, and the replicas whose changes wait for it. The first change starts the
 * timer; later ones do not delay it. An active CRDT has its own debouncer, an active object has one
 * for its passivated CRDTs, and a shard has one per interval for all the others.
 */
final class Debouncer {

  /** The joined local changes of one replica. */
  static final class Pending {
    private final Debouncer debouncer;
    private final long sinceMs;
    private int index;

    /** The join of the deltas before {@link #additions}; null if there are none. */
    private @Nullable Crdt<?> delta;

    private @Nullable Versions versions;

    /** The last of the additions since the previous delta. Its delta contains theirs. */
    private @Nullable Additions additions;

    /** The version before the first of these additions. */
    private long beforeAdditions;

    private Pending(Debouncer debouncer) {
      this.debouncer = debouncer;
      this.sinceMs = debouncer.shard.clock.steadyMillis();
      this.index = debouncer.waiting.size();
    }

    void add(Crdt<?> later, Versions laterVersions) {
      joinAdditions();
      delta = delta == null ? later : Crdt.join(delta, later);
      versions = versions == null ? laterVersions : versions.and(laterVersions);
    }

    void add(Additions latest) {
      // After a gap, a peer's state or a purge lies between the two additions.
      if (additions == null || additions.version() != latest.version() - 1) {
        joinAdditions();
        beforeAdditions = latest.version() - 1;
      }
      additions = latest;
    }

    private void joinAdditions() {
      Additions last = additions;
      if (last != null) {
        additions = null;
        add(last.delta(), new Versions(beforeAdditions, last.version()));
      }
    }

    private Delta toDelta() {
      joinAdditions();
      return new Delta(requireNonNull(delta), sinceMs, requireNonNull(versions));
    }
  }

  /** The deltas that reach peers in one frame. */
  private record Parcel(List<Replica> replicas, List<Delta> deltas) {}

  private final Shard shard;
  private final Actor actor;
  private final Duration interval;
  private final Runnable whenEmpty;
  private final List<Replica> waiting = new ArrayList<>(1);

  /** @param whenEmpty makes the owner forget this debouncer, which is not used again */
  Debouncer(Shard shard, Actor actor, Duration interval, Runnable whenEmpty) {
    this.shard = shard;
    this.actor = actor;
    this.interval = interval;
    this.whenEmpty = whenEmpty;
    actor.tellAfter(this, interval, () -> send(shard, List.copyOf(waiting)));
  }

  Duration interval() {
    return interval;
  }

  /** Queues a replica. The caller must add a change to its {@link Replica#pending}. */
  void add(Replica replica) {
    replica.pending = new Pending(this);
    replica.object.unsent++;
    waiting.add(replica);
  }

  /**
   * Hands the pending changes of replicas to replication, as soon as they are on disk. Peers must
   * not see a change that a crash could undo: this node would then reuse its dots.
   */
  static void send(Shard shard, List<Replica> replicas) {
    List<Parcel> parcels = new ArrayList<>(replicas.size());
    List<Replica> tombstones = new ArrayList<>();
    for (Replica replica : replicas) {
      if (replica.pending != null) {
        List<Replica> together = replica.object.takeJointChanges(replica);
        List<Delta> deltas = new ArrayList<>(together.size());
        for (Replica each : together) {
          deltas.add(take(each));
          if (each.isTombstone()) {
            tombstones.add(each);
          }
        }
        parcels.add(new Parcel(together, deltas));
      }
    }
    if (parcels.isEmpty()) {
      return;
    }
    shard.scope.durability().whenSaved(() -> {
      parcels.forEach(parcel -> publish(shard.scope.replication(), parcel));
      if (!tombstones.isEmpty()) {
        shard.tell(() -> tombstones.forEach(each -> each.object.reconsider(each)));
      }
    });
  }

  private static Delta take(Replica replica) {
    Pending pending = requireNonNull(replica.pending);
    pending.debouncer.remove(pending.index);
    replica.pending = null;
    replica.object.unsent--;
    return pending.toDelta();
  }

  private void remove(int index) {
    Replica last = waiting.remove(waiting.size() - 1);
    if (index < waiting.size()) {
      waiting.set(index, last);
      requireNonNull(last.pending).index = index;
    } else if (waiting.isEmpty()) {
      actor.cancel(this);
      whenEmpty.run();
    }
  }

  /** Runs on any thread. */
  private static void publish(Replication replication, Parcel parcel) {
    if (parcel.replicas().size() == 1) {
      Replica only = parcel.replicas().get(0);
      if (!only.withholdIfOnlyHere()) {
        replication.publish(Map.of(only.key(), parcel.deltas().get(0)));
      }
      return;
    }
    Map<CrdtKey, Delta> deltas = new LinkedHashMap<>();
    for (int i = 0; i < parcel.replicas().size(); i++) {
      if (!parcel.replicas().get(i).withholdIfOnlyHere()) {
        deltas.put(parcel.replicas().get(i).key(), parcel.deltas().get(i));
      }
    }
    if (!deltas.isEmpty()) {
      replication.publish(deltas);
    }
  }
}
