package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.CounterRun;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.RecordPrefetcher;
import io.miso.node.engine.table.Replication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One debounce timer, and the replicas whose changes wait for it. The first change starts the
 * timer; later ones do not delay it. An active CRDT has its own debouncer, an active object has one
 * for its passivated CRDTs, and a shard has one per interval for all the others.
 */
final class Debouncer {

  /** The joined local changes of one replica. Once it is taken from the replica, it belongs to the thread that publishes it. */
  static final class Pending {
    private final Debouncer debouncer;
    private final Replica replica;
    private final long sinceMs;
    private int index;
    private boolean joinsPrevious;

    /** The neighbours in the list that starts at {@link ObjectCore#newestUnsent}. */
    private @Nullable Pending older;

    private @Nullable Pending newer;

    /** The deltas before {@link #additions}; null if there are none. */
    private @Nullable DeltaSeries deltas;

    private @Nullable Versions versions;

    /** The last of the additions since the previous delta. Its delta contains theirs. */
    private @Nullable CounterRun additions;

    /** The version before the first of these additions. */
    private long beforeAdditions;

    private Pending(Debouncer debouncer, Replica replica) {
      this.replica = replica;
      this.debouncer = debouncer;
      this.sinceMs = debouncer.shard.clock.steadyMillis();
      this.index = debouncer.waiting.size();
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

    private void link() {
      older = replica.object.newestUnsent;
      if (older != null) {
        older.newer = this;
      }
      replica.object.newestUnsent = this;
      replica.object.function.unsent++;
    }

    private void unlink() {
      if (older != null) {
        older.newer = newer;
      }
      if (newer != null) {
        newer.older = older;
      } else {
        replica.object.newestUnsent = older;
      }
      older = null;
      newer = null;
      replica.object.function.unsent--;
    }

    private Delta toDelta() {
      if (deltas == null && additions != null) {
        return new Delta(
            additions.delta(), sinceMs, new Versions(beforeAdditions, additions.version()));
      }
      joinAdditions();
      return new Delta(requireNonNull(deltas).join(), sinceMs, requireNonNull(versions));
    }
  }

  /** Deltas are built and encoded in groups of about this size, so that a group stays in the CPU's cache until it is encoded. */
  private static final int MAX_PUBLISHED = 256;

  /** Receives the prefetched values, so that the compiler cannot remove the loads. */
  @SuppressWarnings("UnusedVariable")
  private static long sink;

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
    actor.tellAfter(this, interval, this::expire);
  }

  Duration interval() {
    return interval;
  }

  /** Queues a replica. The caller must add a change to its {@link Replica#pending}. */
  void add(Replica replica) {
    assert replica.pending == null : "the unsent changes of " + replica.key() + " are overwritten";
    replica.pending = new Pending(this, replica);
    replica.pending.link();
    waiting.add(replica);
  }

  /**
   * Hands the pending changes of replicas to replication, as soon as they are on disk. Peers must
   * not see a change that a crash could undo: this node would then reuse its dots.
   */
  static void send(Shard shard, List<Replica> replicas) {
    List<Pending> changes = new ArrayList<>(replicas.size());
    List<Replica> tombstones = new ArrayList<>();
    for (int i = 0; i < replicas.size(); i++) {
      if (i % Prefetcher.MAX_BATCH == 0) {
        prefetchPending(replicas, i);
      }
      Replica replica = replicas.get(i);
      if (replica.pending != null) {
        boolean joinsPrevious = false;
        for (Replica each : replica.object.takeJointChanges(replica)) {
          Pending taken = take(each);
          taken.joinsPrevious = joinsPrevious;
          changes.add(taken);
          joinsPrevious = true;
          if (each.state() == LifeCycle.TOMBSTONE || (each.actor != null && each.isTombstone())) {
            tombstones.add(each);
          }
        }
      }
    }
    if (changes.isEmpty()) {
      return;
    }
    shard.scope.durability().whenSaved(() -> {
      publish(shard.scope.replication(), changes);
      if (!tombstones.isEmpty()) {
        shard.tell(() -> tombstones.forEach(each -> each.object.reconsider(each)));
      }
    });
  }

  /** Sends an object's pending changes, in a time that does not depend on the number of its other replicas. */
  static void sendAll(Shard shard, ObjectCore object) {
    List<Replica> replicas = new ArrayList<>();
    for (Pending each = object.newestUnsent; each != null; each = each.older) {
      replicas.add(each.replica);
    }
    Collections.reverse(replicas);
    send(shard, replicas);
  }

  private static void prefetchPending(List<Replica> replicas, int from) {
    int end = Math.min(replicas.size(), from + Prefetcher.MAX_BATCH);
    long sum = 0;
    for (int i = from; i < end; i++) {
      sum += replicas.get(i).usage + replicas.get(i).object.usage;
    }
    for (int i = from; i < end; i++) {
      Pending pending = replicas.get(i).pending;
      sum += pending == null ? 0 : pending.index + pending.sinceMs;
    }
    sink = sum;
  }

  private void expire() {
    send(shard, List.copyOf(waiting));
    shard.scope.durability().commitEvery(interval);
  }

  private static Pending take(Replica replica) {
    Pending pending = requireNonNull(replica.pending);
    pending.debouncer.remove(pending.index);
    replica.pending = null;
    pending.unlink();
    return pending;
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

  /** Runs on any thread. Building the deltas only now spares the event loop, and they become garbage at once. */
  private static void publish(Replication replication, List<Pending> changes) {
    List<LocalChange> needed = new ArrayList<>();
    RecordPrefetcher records =
        changes.size() < Prefetcher.MIN_BATCH ? null : new RecordPrefetcher();
    boolean hasPrevious = false;
    for (int i = 0; i < changes.size(); i++) {
      if (records != null && i % RecordPrefetcher.GROUP == 0) {
        prefetch(changes, i, records);
      }
      Pending change = changes.get(i);
      if (needed.size() >= MAX_PUBLISHED && !change.joinsPrevious) {
        replication.publish(needed);
        needed = new ArrayList<>();
      }
      hasPrevious &= change.joinsPrevious;
      if (!change.replica.withholdIfOnlyHere()) {
        needed.add(new LocalChange(change.replica, change.toDelta(), hasPrevious));
        hasPrevious = true;
      }
    }
    if (!needed.isEmpty()) {
      replication.publish(needed);
    }
  }

  private static void prefetch(List<Pending> changes, int from, RecordPrefetcher records) {
    int end = Math.min(changes.size(), from + RecordPrefetcher.GROUP);
    long sum = 0;
    for (int i = from; i < end; i++) {
      sum += changes.get(i).replica.hashCode();
    }
    for (int i = from; i < end; i++) {
      Replica replica = changes.get(i).replica;
      sum += replica.usage;
      records.add(replica.key(), replica.durable());
    }
    sink = sum;
    records.prefetch();
  }
}
