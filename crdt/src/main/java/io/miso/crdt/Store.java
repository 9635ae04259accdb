package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The immutable part of a state other than its causal context. The stores are the dot stores of
 * Almeida, Shoker and Baquero 2018 ({@link LiveStore} for dots with their values, {@link Fields} for
 * maps of stores), plus {@link Tallies} and {@link Escrow}, which are joined by maximum and need no
 * context. Each implements only its specific logic; {@link CausalCrdt} has the shared logic.
 *
 * @param <T> the store's own type
 */
abstract sealed class Store<T extends Store<T>>
    permits LiveStore, Fields, Tallies, Escrow, ExpiringField {

  /**
   * Joins with another store, given both contexts. The cost is that of the other store and its
   * context, plus O(log n) for each run of dots in that context and for each dot that changes.
   * Returns this instance if nothing changes.
   *
   * @param changes receives each live dot that is added or removed
   */
  abstract T join(CausalContext mine, T theirs, CausalContext theirContext, Changes changes);

  /**
   * Returns the store as a deletion leaves it. Joining it as a delta, with the context, deletes the
   * content.
   */
  abstract T deleted();

  /**
   * Returns a store with only the live dots in the given part of a context, and no dotless data.
   */
  abstract T within(CausalContext part);

  /**
   * Returns the store without the writes of some replicas.
   *
   * @param rest the context without those replicas
   */
  abstract T without(Set<ReplicaId> replicas, CausalContext rest);

  /** Records the time of a replica's writes in the delta of a map value. */
  T stamped(ReplicaId writer, long timeMs) {
    return self();
  }

  /** See {@link WriteTimes#ofMapValue}. */
  long[] entryTimes() {
    return new long[0];
  }

  T withEntryTimes(long[] times) {
    return self();
  }

  /** Returns the time of each replica's last remaining write in a map value. */
  WriteTimes lastWrites() {
    return WriteTimes.NONE;
  }

  /** Returns an equal store whose expiring fields show their values at the given time. */
  T at(long timeMs) {
    return self();
  }

  /** Purges the expiring fields. */
  T purged(Purge.Scope scope) {
    return self();
  }

  @SuppressWarnings("unchecked") // a store is an instance of its own type parameter
  final T self() {
    return (T) this;
  }

  /** Returns the first deadline of a field after the time of {@link #at}, or {@link Deadlines#NEVER}. */
  long nextMs() {
    return Deadlines.NEVER;
  }

  /** Like {@link #nextMs}, for a store that can answer for any time. */
  long nextMsAfter(long timeMs) {
    return nextMs();
  }

  /** Returns the earliest time at which {@link #purged} removes something, or {@link Deadlines#NEVER}. */
  long purgeDueMs() {
    return Deadlines.NEVER;
  }

  /** Like {@link #purgeDueMs}, for the data that is purged only if the peers are in sync. */
  long syncedPurgeDueMs() {
    return Deadlines.NEVER;
  }

  boolean hasExpiringFields() {
    return false;
  }

  /** Returns true if a field is empty but still has a deadline. */
  boolean hasEmptiedFields() {
    return false;
  }

  /** Adds those of the candidates that have writes in the own part of an expiring field. */
  void addFieldWriters(Collection<ReplicaId> candidates, Set<ReplicaId> writers) {}

  /** Returns the replicas that have a live dot or a count that was not removed. */
  final Set<ReplicaId> liveWriters() {
    Set<ReplicaId> writers = new HashSet<>(dots().replicas());
    writers.removeIf(replica -> !hasContentOf(replica));
    addCounted(writers);
    return writers;
  }

  /** Returns false if the live dots of a replica are only metadata. */
  boolean hasContentOf(ReplicaId replica) {
    return true;
  }

  /** Returns the replicas that have counted here, each once. They are in no context. */
  List<ReplicaId> countingReplicas() {
    return List.of();
  }

  /** Adds the replicas that have a count that was not removed. */
  void addCounted(Set<ReplicaId> replicas) {}

  /** Returns true if this store has dotless data, that is, counters. */
  boolean hasCounters() {
    return breadth() > 0 && dots().isEmpty();
  }

  /**
   * Returns the dotless data that the peer's summary lacks, or all of it if the summary is
   * inconclusive.
   */
  abstract T countersBeyond(Summary peer);

  /** Splits the dotless data into deltas of about the given weight. */
  abstract List<T> counterParts(long weight);

  /** Adds the dotless data to a summary. */
  void summarizeCounters(int perRange, Summary.Counters summary) {}

  /** Estimates the encoded size in bytes of a live dot with its value. */
  long weightOf(Dots.Entry entry) {
    return 0;
  }

  /** Returns true if this store has content, which only a deletion removes permanently. */
  abstract boolean isLive();

  /** Returns the live dots with their contributions to the digest. */
  abstract DotMap<?> dots();

  /** Returns the contribution of the dotless data to the digest. */
  long countersDigest() {
    return 0;
  }

  /** Returns the sum of the entries' hashes. Equal stores have the same digest on every node. */
  long digest() {
    return dots().sum() + countersDigest();
  }

  /** Returns true if this store has counts of the replica that the other store lacks. */
  boolean exceeds(T other, ReplicaId replica) {
    return false;
  }

  /** Calls {@link #exceeds(Store, ReplicaId)} on two stores of the same map field. */
  @SuppressWarnings("unchecked") // both stores have the field's type
  static <T extends Store<T>> boolean fieldExceeds(
      Store<?> ours, Store<?> theirs, ReplicaId replica) {
    return ((T) ours).exceeds((T) theirs, replica);
  }

  /** Returns a hash of the replica's counts, including removed ones, or 0 if there are none. */
  long digestOf(ReplicaId replica) {
    return 0;
  }

  /** An estimate of the encoded size in bytes. */
  abstract long weight();

  /** Estimates how many entries a join visits if this is the other store. */
  abstract int breadth();

  /**
   * The live dots that a join adds and removes. A dot in both lists has a new entry. Joins of
   * counters change no dots, so the lists are allocated lazily.
   */
  static final class Changes {

    /** Records nothing, for callers that do not need the changes. */
    static final Changes IGNORED = new Changes();

    private List<Dot> removed = List.of();
    private List<Dots.Entry> added = List.of();

    void remove(Dot dot) {
      if (this == IGNORED) {
        return;
      }
      if (removed.isEmpty()) {
        removed = new ArrayList<>();
      }
      removed.add(dot);
    }

    void add(Dots.Entry entry) {
      if (this == IGNORED) {
        return;
      }
      if (added.isEmpty()) {
        added = new ArrayList<>();
      }
      added.add(entry);
    }

    List<Dot> removed() {
      return removed;
    }

    List<Dots.Entry> added() {
      return added;
    }
  }
}
