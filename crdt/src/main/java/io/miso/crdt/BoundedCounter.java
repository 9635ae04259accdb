package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * A counter that never falls below 0, on any replica, in any partition (escrow; bounded counter of Balegas et al. 2015, "Extending eventually
 * consistent cloud databases for enforcing numeric invariants").
 *
 * <p>Counting up by some amount gives the replica as many rights; counting down spends them, and a replica without rights refuses. Rights can be
 * transferred. The value is the rights of all replicas together. Rights belong to a replica id: those of a copy that was lost are lost with it, until
 * the counter is deleted.
 *
 * <p>A delta is what the replica counted, with the rights that this rests on: a spending never travels without them. The state grows with the replicas
 * that ever counted, and with the pairs of them that transferred rights.
 *
 * <p><b>Deletion wins</b> over what is concurrent: it starts the next era, and nothing of an earlier era counts. In all other types concurrent updates
 * survive; here a spending could survive the rights it rests on, and the value could fall below 0 (docs/adr/0010). It wins within what it has seen
 * begin: a counter that begins anew, where nothing is known of the one before, keeps what it counts (docs/adr/0025).
 */
public final class BoundedCounter extends CausalCrdt<BoundedCounter, Escrow> {

  private static final BoundedCounter EMPTY =
      new BoundedCounter(new Causal<>(Escrow.EMPTY, CausalContext.empty()));

  private BoundedCounter(Causal<Escrow> causal) {
    super(causal);
  }

  public static BoundedCounter empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state from {@link #era()} and {@link #rows()}.
   *
   * @throws IllegalArgumentException if the era is below 0
   */
  public static BoundedCounter of(long era, Map<ReplicaId, EscrowRow> rows) {
    if (era < 0) {
      throw new IllegalArgumentException("era must be at least 0, not " + era);
    }
    return EMPTY.with(Escrow.of(new EscrowEra(era, new TreeMap<>(rows))));
  }

  /** Rises by one with each deletion. What begins at a time ({@link #increment(ReplicaId, long, long)}) starts at a number that tells of it. */
  public long era() {
    return store().latest().number();
  }

  /** What each replica did in this era, ordered by replica. */
  public NavigableMap<ReplicaId, EscrowRow> rows() {
    return store().latest().rows();
  }

  /**
   * What it is the join of: a state for each of its beginnings, ascending by {@link #era()}. Nearly always it has begun once. {@link #era()} and
   * {@link #rows()} are those of the last one.
   */
  public List<BoundedCounter> beginnings() {
    return store().eras().stream().map(era -> with(Escrow.of(era))).toList();
  }

  /**
   * Counts up; the replica gets as many rights.
   *
   * @param amount above 0
   * @throws IllegalArgumentException if the amount is not above 0
   * @throws ArithmeticException if all that this replica ever added here would exceed 2^63 - 1
   */
  public Mutation<BoundedCounter> increment(ReplicaId replica, long amount) {
    return increment(replica, amount, 0);
  }

  /**
   * Counts up. Where nothing is known of the counter it begins, and the time tells it from those of the same name that were deleted and forgotten:
   * without one, what another copy remembers of such a deletion would take away what is counted.
   *
   * @param amount above 0
   * @param nowMs since 1970, in milliseconds; 0 for none. What begins within about a second is taken for one beginning
   * @throws IllegalArgumentException if the amount is not above 0
   * @throws ArithmeticException if all that this replica ever added here would exceed 2^63 - 1
   */
  public Mutation<BoundedCounter> increment(ReplicaId replica, long amount, long nowMs) {
    EscrowEra era =
        isEmpty() ? EscrowEra.empty(EscrowEra.firstAt(nowMs)) : store().latest();
    return changed(era, replica, era.row(replica).granting(positive(amount)));
  }

  /**
   * Counts down, from the rights of the replica alone.
   *
   * @param amount above 0
   * @return empty if the rights of the replica do not reach
   * @throws IllegalArgumentException if the amount is not above 0
   * @throws ArithmeticException if all that this replica ever spent here would exceed 2^63 - 1
   */
  public Optional<Mutation<BoundedCounter>> decrement(ReplicaId replica, long amount) {
    return taking(replica, amount, EscrowRow::spending);
  }

  /**
   * Gives rights of one replica to another; the value stays.
   *
   * @param amount above 0
   * @return empty if the rights of the giver do not reach
   * @throws IllegalArgumentException if the amount is not above 0, or both replicas are one
   * @throws ArithmeticException if all that it ever gave to that replica would exceed 2^63 - 1
   */
  public Optional<Mutation<BoundedCounter>> transfer(ReplicaId from, ReplicaId to, long amount) {
    if (from.equals(to)) {
      throw new IllegalArgumentException("a replica cannot transfer rights to itself");
    }
    return taking(from, amount, (row, part) -> row.giving(to, part));
  }

  /**
   * Gives rights of one replica to another that asked for them; the value stays. Asked twice, it gives once: what is asked for is a total. It gives what
   * is missing to that, or half of what it has if that is more; all of it where it has less.
   *
   * @param era in which the rights are; where that is over, nothing is given
   * @param total how much {@code from} is to have given to {@code to} in that era, at least
   * @return a mutation without a change where nothing is given
   */
  public Mutation<BoundedCounter> give(ReplicaId from, ReplicaId to, long era, long total) {
    for (EscrowEra one : store().eras()) {
      EscrowRow row = one.row(from);
      long missing = total - row.givenTo(to);
      if (one.number() == era && missing > 0 && !from.equals(to)) {
        BigInteger rights = one.rights(from);
        BigInteger gift = rights.min(rights.shiftRight(1).max(BigInteger.valueOf(missing)));
        long most = Long.MAX_VALUE - row.givenTo(to);
        long amount = gift.min(BigInteger.valueOf(most)).longValue();
        if (amount > 0) {
          return changed(one, from, row.giving(to, amount));
        }
      }
    }
    return new Mutation<>(this, EMPTY);
  }

  /** Takes rights of a replica, those of the earliest beginning first. */
  private Optional<Mutation<BoundedCounter>> taking(
      ReplicaId replica, long amount, BiFunction<EscrowRow, Long, EscrowRow> taking) {
    if (!mayTake(replica, positive(amount))) {
      return Optional.empty();
    }
    BoundedCounter state = this;
    BoundedCounter delta = EMPTY;
    long rest = amount;
    for (EscrowEra era : store().eras()) {
      long part =
          era.rights(replica).max(BigInteger.ZERO).min(BigInteger.valueOf(rest)).longValue();
      if (part > 0) {
        EscrowRow row = taking.apply(era.row(replica), part);
        Mutation<BoundedCounter> taken = state.changed(era, replica, row);
        state = taken.state();
        delta = delta.isEmpty() ? taken.delta() : delta.join(taken.delta());
        rest -= part;
      }
    }
    return Optional.of(new Mutation<>(state, delta));
  }

  /**
   * How much a replica may count down now; at least 0 as long as no replica id is used by two copies.
   *
   * @throws ArithmeticException if it does not fit 64 bits
   */
  public long rights(ReplicaId replica) {
    return store().rights(replica).longValueExact();
  }

  /** Whether the rights of a replica reach for an amount. */
  public boolean mayTake(ReplicaId replica, long amount) {
    return store().rights(replica).compareTo(BigInteger.valueOf(amount)) >= 0;
  }

  /** All that counted or were given rights, ascending. */
  @Override
  public NavigableSet<ReplicaId> replicas() {
    NavigableSet<ReplicaId> replicas = new TreeSet<>();
    for (EscrowEra era : store().eras()) {
      era.rows().forEach((replica, row) -> {
        replicas.add(replica);
        replicas.addAll(row.given().keySet());
      });
    }
    return replicas;
  }

  /**
   * The value; at least 0 as long as no replica id is used by two copies.
   *
   * @throws ArithmeticException if it does not fit 64 bits; see {@link #exactValue()}
   */
  public long value() {
    return exactValue().longValueExact();
  }

  /** The value, however large. */
  public BigInteger exactValue() {
    return store().value();
  }

  private Mutation<BoundedCounter> changed(EscrowEra before, ReplicaId replica, EscrowRow row) {
    EscrowEra after = before.with(replica, row);
    return new Mutation<>(
        with(store().with(after)), with(Escrow.of(after.changeOf(replica, before))));
  }

  private BoundedCounter with(Escrow store) {
    return with(new Causal<>(store, CausalContext.empty()));
  }

  private static long positive(long amount) {
    if (amount <= 0) {
      throw new IllegalArgumentException("amount must be above 0, not " + amount);
    }
    return amount;
  }

  @Override
  public CrdtType type() {
    return CrdtType.BOUNDED_COUNTER;
  }

  @Override
  BoundedCounter self() {
    return this;
  }

  @Override
  BoundedCounter with(Causal<Escrow> changed) {
    return new BoundedCounter(changed);
  }
}
