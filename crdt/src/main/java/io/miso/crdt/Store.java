package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a state holds beside its causal context; immutable. Stores are the dot stores of Almeida, Shoker and Baquero 2018 ({@link
 * Writes} for dots with what they wrote, {@link Fields} for maps of stores) and the two that are joined by maximum and need no context,
 * {@link Tallies} and {@link Escrow}. Each says what only it can know; {@link CausalCrdt} says the rest once.
 *
 * @param <T> the store itself
 */
abstract sealed class Store<T extends Store<T>>
    permits Writes, Fields, Tallies, Escrow, ExpiringField, Cells {

  /**
   * The join with another store, given the contexts of both. Costs what the other store and its context cost, plus O(log n) for each
   * run of dots in that context and for each dot that changes. Gives back this very store when nothing changes.
   *
   * @param changes told each live dot that comes or goes
   */
  abstract T join(CausalContext mine, T theirs, CausalContext theirContext, Changes changes);

  /** The store without its content, as a deletion leaves it; joined as a delta, with the context, it deletes. */
  abstract T deleted();

  /** The live dots whose dots are in the part, and nothing that has no dots. */
  abstract T within(CausalContext part);

  /**
   * Without what some replicas wrote.
   *
   * @param rest the context without them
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
  private T self() {
    return (T) this;
  }

  /** Returns the first deadline of a field after the time of {@link #at}, or {@link Deadlines#NEVER}. */
  long nextMs() {
    return Deadlines.NEVER;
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

  /** Whether this holds anything that has no dots: counters. */
  boolean hasCounters() {
    return breadth() > 0 && dots().isEmpty();
  }

  /** What this holds that has no dots and that adds to what the peer said it has; or all of that, where the peer's words do not tell. */
  abstract T countersBeyond(Summary peer);

  /** What this holds that has no dots, in parts of about so much weight; each is a delta. */
  abstract List<T> counterParts(long weight);

  /** Says what this holds that has no dots. */
  void summarizeCounters(int perRange, Summary.Counters summary) {}

  /** The encoded size of a live dot with what it wrote, estimated in bytes. */
  long weightOf(Dot dot) {
    return 0;
  }

  /** Whether this holds content: what a deletion, and nothing else, takes away for good. */
  abstract boolean isLive();

  /** The live dots, with what they add to the digest. */
  abstract Dots<?> dots();

  /** The part of the digest that is of no dot. */
  long countersDigest() {
    return 0;
  }

  /** The sum of a hash of each entry; the same on every node for equal stores. */
  final long digest() {
    return dots().sum() + countersDigest();
  }

  /** Whether this has counted something for the replica that the other has not. */
  boolean exceeds(T other, ReplicaId replica) {
    return false;
  }

  /** Calls {@link #exceeds(Store, ReplicaId)} on two stores of the same map field. */
  @SuppressWarnings("unchecked") // both stores have the field's type
  static <T extends Store<T>> boolean fieldExceeds(
      Store<?> ours, Store<?> theirs, ReplicaId replica) {
    return ((T) ours).exceeds((T) theirs, replica);
  }

  /** A hash of what this has counted for the replica, removed or not; 0 where that is nothing. */
  long digestOf(ReplicaId replica) {
    return 0;
  }

  /** An estimate of the encoded size in bytes. */
  abstract long weight();

  /** About how many entries a join with this as the other store looks at. */
  abstract int breadth();

  /** The live dots that a join brings and takes. A dot in both has a new entry. Joins of counters have none, so that lists come with the first. */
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
