package io.miso.crdt;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * One replica's totals in a {@link BoundedCounter}. All numbers only increase.
 *
 * @param granted the sum of its increments, which created its own rights
 * @param spent the sum of its decrements
 * @param given the total rights that it transferred to each other replica; all positive
 */
public record EscrowRow(long granted, long spent, NavigableMap<ReplicaId, Long> given) {

  static final EscrowRow EMPTY = new EscrowRow(0, 0, new TreeMap<>());

  /**
   * Validates and copies the numbers.
   *
   * @throws IllegalArgumentException if a number is out of range
   */
  public EscrowRow {
    if (granted < 0 || spent < 0 || given.values().stream().anyMatch(amount -> amount < 1)) {
      throw new IllegalArgumentException(
          "granted and spent must be at least 0 and gifts at least 1, not " + granted + ", " + spent
              + " and " + given.values());
    }
    given = Collections.unmodifiableNavigableMap(new TreeMap<>(given));
  }

  EscrowRow granting(long amount) {
    return new EscrowRow(Math.addExact(granted, amount), spent, given);
  }

  EscrowRow spending(long amount) {
    return new EscrowRow(granted, Math.addExact(spent, amount), given);
  }

  EscrowRow giving(ReplicaId to, long amount) {
    NavigableMap<ReplicaId, Long> more = new TreeMap<>(given);
    more.merge(to, amount, Math::addExact);
    return new EscrowRow(granted, spent, more);
  }

  /** The same with only those gifts that pass. */
  EscrowRow withGifts(BiPredicate<ReplicaId, Long> wanted) {
    NavigableMap<ReplicaId, Long> some = new TreeMap<>(given);
    some.entrySet().removeIf(gift -> !wanted.test(gift.getKey(), gift.getValue()));
    return new EscrowRow(granted, spent, some);
  }

  long givenTo(ReplicaId replica) {
    return given.getOrDefault(replica, 0L);
  }

  /** Returns its own remaining rights; negative if it spent or passed on received rights. */
  BigInteger left() {
    BigInteger left = BigInteger.valueOf(granted).subtract(BigInteger.valueOf(spent));
    for (long amount : given.values()) {
      left = left.subtract(BigInteger.valueOf(amount));
    }
    return left;
  }

  EscrowRow join(EscrowRow other) {
    NavigableMap<ReplicaId, Long> all = new TreeMap<>(given);
    other.given.forEach((replica, amount) -> all.merge(replica, amount, Math::max));
    return new EscrowRow(Math.max(granted, other.granted), Math.max(spent, other.spent), all);
  }

  long digest() {
    long sum = Hash.of(3, granted, spent);
    for (Map.Entry<ReplicaId, Long> gift : given.entrySet()) {
      sum += Hash.of(4, Hash.of(gift.getKey()), gift.getValue());
    }
    return sum;
  }
}
