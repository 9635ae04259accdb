package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.table.Replication;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
    private Crdt<?> delta;
    private Versions versions;
    private int index;

    private Pending(Debouncer debouncer, Crdt<?> delta, Versions versions) {
      this.debouncer = debouncer;
      this.sinceMs = debouncer.shard.clock.steadyMillis();
      this.delta = delta;
      this.versions = versions;
      this.index = debouncer.waiting.size();
    }

    void add(Crdt<?> later, Versions laterVersions) {
      delta = Crdt.join(delta, later);
      versions = versions.and(laterVersions);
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

  void add(Replica replica, Crdt<?> delta, Versions versions) {
    replica.pending = new Pending(this, delta, versions);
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
    return new Delta(pending.delta, pending.sinceMs, pending.versions);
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
      if (!withholds(only)) {
        replication.publish(Map.of(only.key(), parcel.deltas().get(0)));
      }
      return;
    }
    Map<CrdtKey, Delta> deltas = new LinkedHashMap<>();
    for (int i = 0; i < parcel.replicas().size(); i++) {
      if (!withholds(parcel.replicas().get(i))) {
        deltas.put(parcel.replicas().get(i).key(), parcel.deltas().get(i));
      }
    }
    if (!deltas.isEmpty()) {
      replication.publish(deltas);
    }
  }

  /** Peers need not learn of the deletion of a CRDT that they never had. */
  private static boolean withholds(Replica replica) {
    boolean isOnlyHere = replica.isOnlyHere();
    if (isOnlyHere) {
      replica.withhold();
    }
    return isOnlyHere;
  }
}
