package io.miso.crdt;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * One epoch of a {@link BoundedCounter}, the span between two deletions, with a row for each
 * replica that changed the counter. A replica writes only its own row, whose numbers only grow. The
 * rows are sorted by replica and immutable.
 *
 * @param number the generation ("beginning") in the high bits, and its number of deletions in the
 *     low bits. A counter created without a timestamp has generation 0
 */
record EscrowEra(long number, NavigableMap<ReplicaId, EscrowRow> rows) {

  private static final int DELETION_BITS = 30;

  /**
   * Counters created within one time span share a generation. The span is shorter than the time
   * until all nodes have dropped a tombstone.
   */
  private static final int SPAN_BITS = 10;

  private static final long LAST_SPAN = Long.MAX_VALUE >> DELETION_BITS;
  private static final long ROW_WEIGHT = 34;
  private static final long GIFT_WEIGHT = 8;
  private static final long NUMBER_WEIGHT = 8;

  /**
   * Returns the first epoch of a counter created at a time in milliseconds; 0 stands for no time.
   */
  static long firstAt(long millis) {
    return Math.min(Math.max(0, millis) >> SPAN_BITS, LAST_SPAN) << DELETION_BITS;
  }

  static EscrowEra empty(long number) {
    return new EscrowEra(number, Collections.emptyNavigableMap());
  }

  long beginning() {
    return number >> DELETION_BITS;
  }

  /** Returns true if this epoch shows no trace of a write or a deletion. */
  boolean isVoid() {
    return number == 0 && rows.isEmpty();
  }

  EscrowRow row(ReplicaId replica) {
    return Objects.requireNonNullElse(rows.get(replica), EscrowRow.EMPTY);
  }

  EscrowEra with(ReplicaId replica, EscrowRow row) {
    NavigableMap<ReplicaId, EscrowRow> changed = new TreeMap<>(rows);
    changed.put(replica, row);
    return of(changed);
  }

  /**
   * Returns the delta of a replica's change. If the replica spent or passed on rights that it
   * received, the delta includes the rows of its direct and indirect donors. Of their transfers, it
   * keeps only those among these rows and the changed one. The others were sent when they were
   * made, and omitting them never understates a row's rights. Any join of such deltas therefore
   * respects the bound (docs/adr/0025).
   */
  EscrowEra changeOf(ReplicaId replica, EscrowEra before) {
    Set<ReplicaId> told =
        row(replica).left().signum() < 0 ? supportersOf(replica) : Set.of(replica);
    NavigableMap<ReplicaId, EscrowRow> change = new TreeMap<>();
    for (ReplicaId one : told) {
      EscrowRow known = before.row(one);
      change.put(
          one,
          row(one).withGifts((to, amount) -> told.contains(to) || amount != known.givenTo(to)));
    }
    return of(change);
  }

  /** Returns the replica and all replicas that gave it rights, directly or indirectly. */
  private Set<ReplicaId> supportersOf(ReplicaId replica) {
    Map<ReplicaId, List<ReplicaId>> givers = new HashMap<>();
    rows.forEach((giver, row) -> row.given()
        .keySet()
        .forEach(
            receiver -> givers.computeIfAbsent(receiver, r -> new ArrayList<>()).add(giver)));
    Set<ReplicaId> found = new HashSet<>();
    Deque<ReplicaId> next = new ArrayDeque<>();
    next.add(replica);
    while (!next.isEmpty()) {
      ReplicaId receiver = next.remove();
      if (found.add(receiver)) {
        next.addAll(givers.getOrDefault(receiver, List.of()));
      }
    }
    return found;
  }

  private EscrowEra of(NavigableMap<ReplicaId, EscrowRow> changed) {
    return new EscrowEra(number, Collections.unmodifiableNavigableMap(changed));
  }

  /** Returns the amount that a replica may still spend, which is never negative. */
  BigInteger rights(ReplicaId replica) {
    BigInteger rights = row(replica).left();
    for (EscrowRow giver : rows.values()) {
      long given = giver.givenTo(replica);
      rights = given == 0 ? rights : rights.add(BigInteger.valueOf(given));
    }
    return rights;
  }

  /** Returns the amount that all replicas together may still spend. */
  BigInteger value() {
    BigInteger value = BigInteger.ZERO;
    for (EscrowRow row : rows.values()) {
      value = value.add(BigInteger.valueOf(row.granted() - row.spent()));
    }
    return value;
  }

  /**
   * Joins two epochs of one generation. The later epoch wins; the rows of equal epochs are joined
   * by maximum.
   */
  EscrowEra join(EscrowEra other) {
    if (number != other.number) {
      return number > other.number ? this : other;
    }
    NavigableMap<ReplicaId, EscrowRow> joined = new TreeMap<>(rows);
    other.rows.forEach((replica, row) -> joined.merge(replica, row, EscrowRow::join));
    return joined.equals(rows) ? this : of(joined);
  }

  /** Starts the next epoch if there is anything to delete. */
  EscrowEra deleted() {
    if (rows.isEmpty()) {
      return this;
    }
    EscrowEra next = empty(Math.addExact(number, 1));
    if (next.beginning() != beginning()) {
      throw new ArithmeticException("the counter was deleted too often");
    }
    return next;
  }

  /**
   * Returns true if this has changes of the replica that the other epoch, of the same generation,
   * lacks.
   */
  boolean exceeds(EscrowEra other, ReplicaId replica) {
    EscrowRow known = number > other.number ? EscrowRow.EMPTY : other.row(replica);
    return number >= other.number && !known.join(row(replica)).equals(known);
  }

  long digest() {
    long sum = number;
    for (ReplicaId replica : rows.keySet()) {
      sum += digestOf(replica);
    }
    return sum;
  }

  /** Returns the contribution of a replica's row to the digest, or 0 if it has no row. */
  long digestOf(ReplicaId replica) {
    EscrowRow row = rows.get(replica);
    return row == null ? 0 : Hash.of(Hash.of(replica), number, row.digest());
  }

  long weight() {
    long weight = number == 0 ? 0 : NUMBER_WEIGHT;
    for (EscrowRow row : rows.values()) {
      weight += ROW_WEIGHT + GIFT_WEIGHT * row.given().size();
    }
    return weight;
  }

  int breadth() {
    return number == 0 ? rows.size() : rows.size() + 1;
  }

  @Override
  public String toString() {
    return "era " + number + ", " + rows;
  }
}
