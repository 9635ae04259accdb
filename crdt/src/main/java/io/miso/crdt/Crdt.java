package io.miso.crdt;

import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * An immutable replicated value, which serves as both a state and a delta.
 *
 * <p>Replicas that have joined the same mutations are equal, regardless of order, duplication and
 * grouping (strong eventual consistency). Instances are thread-safe.
 *
 * @param <S> the implementing type
 */
@SuppressWarnings("AmbiguousMethodReference") // the two joins do the same
public sealed interface Crdt<S extends Crdt<S>> permits CausalCrdt {

  CrdtType type();

  /**
   * Returns the least upper bound of the two states. A join never fails, whatever the size or
   * range. If one state contains the other, the result equals that state, and is the same instance
   * if the other is no larger.
   */
  S join(S other);

  /**
   * Deletes by observed removal. The delta permanently removes this state's content from every
   * replica that joins it. Updates that this state has not seen survive.
   */
  Mutation<S> delete();

  /**
   * Returns true if this state has content. An RWSet whose elements were all removed and a disabled
   * DWFlag are live until they are deleted, because their entries win over concurrent writes.
   */
  boolean isLive();

  /** Returns true if the result of {@link #at} has content, or is empty but still has a deadline. */
  default boolean exists() {
    return isLive() || endMs() != Deadlines.NEVER;
  }

  /** Returns true if this equals the empty state, which has observed no write. */
  boolean isEmpty();

  /**
   * Returns true if this state has observed an event of {@code replica} that {@code other} has not.
   * A removal is not an event of the replica whose writes it removes, because any replica can
   * remove them.
   */
  boolean exceeds(S other, ReplicaId replica);

  /**
   * Returns a hash of all observed events of {@code replica}, including removed ones, or 0 if there
   * are none. If two states have the same hash, neither {@link #exceeds} the other.
   */
  long digestOf(ReplicaId replica);

  /** Returns true if this state or one of its map fields has or had a deadline. */
  boolean expires();

  /** Returns the deadlines of this state. Use a {@link TimedChange} to set them. */
  Deadlines deadlines();

  /** Returns the time of each replica's last write. */
  WriteTimes writeTimes();

  /** Returns the same content with other deadlines and write times, as a decoder needs. */
  S withMetadata(Deadlines deadlines, WriteTimes times);

  /**
   * Returns what a reader sees at the given time: the state without expired writes and passed
   * deadlines. Returns this instance if nothing has expired.
   */
  S at(long timeMs);

  /**
   * Returns an equal state in which the visible map fields are precomputed for the given time. This
   * makes {@link #at} cheaper for times shortly after it.
   */
  S asOf(long timeMs);

  /**
   * Returns the next time after {@code timeMs} at which something expires, or
   * {@link Deadlines#NEVER}. This state must be {@link #asOf} that time.
   */
  long nextMs(long timeMs);

  /**
   * Returns the time by which all content has expired, or {@link Deadlines#NEVER}. Without content,
   * returns the deadline that the next write would inherit; call it on the result of {@link #at}.
   */
  long endMs();

  /**
   * Returns true if the result of {@link #at} has no content, but it or one of its fields has a
   * deadline that the next write would inherit.
   */
  boolean isEmptyWithDeadline();

  /**
   * Returns this state without the expired data that is no longer retained; see
   * {@link Deadlines#RETENTION_MS} and {@link Deadlines#RETAINED_LIFETIMES}.
   *
   * @param inSync true if all peers have been reachable for long enough to exchange their changes.
   *     Only then is it safe to purge a map field's tombstones, and its writes from before its first
   *     deadline.
   */
  S purged(long nowMs, boolean inSync);

  /** Returns the earliest time at which {@link #purged} removes something, or {@link Deadlines#NEVER}. */
  long purgeDueMs(boolean inSync);

  /** Like {@link #purged} with the peers in sync, but retains nothing that has expired by {@code timeMs}. */
  S cleared(long timeMs);

  /**
   * Returns the deadlines in the form of release 0.2.
   *
   * @deprecated use {@link #deadlines}
   */
  @Deprecated
  Expiries expiries();

  /**
   * Returns a delta that contains only these expiry records.
   *
   * @deprecated use {@link TimedChange}
   */
  @Deprecated
  S expiring(Expiries expiries);

  /**
   * Returns the earliest time for which {@link #cleared} may purge map fields, or
   * {@link Deadlines#NEVER}.
   *
   * @deprecated use {@link #purgeDueMs}
   */
  @Deprecated
  long fieldsClearAtMs();

  /** Returns the replicas that still have writes in this state. */
  Set<ReplicaId> writers();

  /** Returns all observed replicas, including those whose writes were removed. */
  Set<ReplicaId> replicas();

  /** Returns an estimate of the encoded size in bytes, in at most O(number of replicas) time. */
  long weight();

  /** Returns the number of stored entries, such as live dots and counter totals. The heap of a state grows with it. */
  int entryCount();

  /**
   * Returns all observed dots. For a delta, these are exactly the dots that it adds or removes.
   * Counters do not use dots, so their context is empty.
   */
  CausalContext context();

  /**
   * Returns the sum of the 64-bit hashes of all entries. Equal states have equal digests on every
   * node, and unequal states collide only by chance. Types that can be large maintain the digest
   * incrementally.
   */
  long digest();

  /**
   * Returns the summary from which a peer can compute what this state lacks.
   *
   * @param perRange the maximum number of live dots, or of fields with counters, per hash; at least
   *     1. With 1 the difference is exact. With more, the summary is smaller, but the difference
   *     may repeat known removals.
   */
  Summary summary(int perRange);

  /**
   * Returns the smallest delta that the peer's summary shows it to need. Joining the delta has the
   * same result on the peer as joining this whole state. The delta is empty if the peer lacks
   * nothing.
   *
   * <p>This method compares live dots as well as contexts, because a context can cover dots whose
   * writes were never joined. It assumes that each dot identifies one write, which holds unless a
   * data directory was copied. If the states still differ afterwards, the caller must exchange them
   * in full.
   *
   * @throws IllegalArgumentException if the summary has another type
   */
  S difference(Summary peer);

  /**
   * Splits this state into chunks of about the given {@link #weight}. Each chunk is a valid delta
   * whose context is exactly the dots that it covers, so chunks can arrive in any order or alone. A
   * heavier entry forms its own chunk, and a {@link BoundedCounter} is never split, nor is a {@link Document} up to 8 MiB.
   *
   * @param weight at least 1
   */
  Iterator<S> chunks(long weight);

  /**
   * Splits this delta in two, either of which can be empty. The second removes dots that the peer
   * knows, and the first contains everything else.
   *
   * <p>Rewriting an element adds a new dot and removes the old one. A peer that joins
   * {@link #chunks} of the second delta before all of the first would therefore temporarily lose
   * elements that were never removed.
   *
   * @param known the peer's causal context
   */
  List<S> writesAndRemovals(CausalContext known);

  /**
   * Joins two states whose type is known only at run time.
   *
   * @throws IllegalArgumentException if the types differ
   */
  static Crdt<?> join(Crdt<?> one, Crdt<?> other) {
    return joinSame(one, other);
  }

  /**
   * Calls {@link #exceeds(Crdt, ReplicaId)} on states whose type is known only at run time.
   *
   * @throws IllegalArgumentException if the types differ
   */
  static boolean exceeds(Crdt<?> one, Crdt<?> other, ReplicaId replica) {
    return exceedsSame(one, other, replica);
  }

  @SuppressWarnings("unchecked") // the types were compared; each type number has one class
  private static <S extends Crdt<S>> boolean exceedsSame(
      Crdt<S> one, Crdt<?> other, ReplicaId replica) {
    if (one.type() != other.type()) {
      throw new IllegalArgumentException(
          one.type().label() + " cannot be compared with " + other.type().label());
    }
    return one.exceeds((S) other, replica);
  }

  @SuppressWarnings("unchecked") // the types were compared; each type number has one class
  private static <S extends Crdt<S>> Crdt<?> joinSame(Crdt<S> one, Crdt<?> other) {
    if (one.type() != other.type()) {
      throw new IllegalArgumentException(
          one.type().label() + " cannot be joined with " + other.type().label());
    }
    return one.join((S) other);
  }
}
