package io.miso.crdt;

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
 * A counter that never drops below 0 on any replica, even during a network partition. It is the
 * escrow counter of Balegas et al. 2015, "Extending eventually consistent cloud databases for
 * enforcing numeric invariants".
 *
 * <p>An increment gives the replica that many rights, and a decrement spends them. A replica with
 * too few rights rejects the decrement. Rights can be transferred, and the value is the sum of all
 * replicas' rights. Rights belong to a replica id, so the rights of a lost replica are unusable
 * until the counter is deleted.
 *
 * <p>A delta contains the replica's totals and the rights that they depend on, so a decrement never
 * arrives without its rights. The state grows with the number of replicas that ever wrote, and with
 * the number of pairs that transferred rights.
 *
 * <p><b>Deletion wins</b> over concurrent updates: it starts a new epoch ({@link #era()}), and
 * earlier epochs are ignored. In the other types, concurrent updates survive a deletion. Here a
 * decrement could then outlive its rights and make the value negative (docs/adr/0010). A deletion
 * affects only the generations that it has seen: a counter that is created again without knowledge
 * of the previous one keeps its updates (docs/adr/0025).
 */
public final class BoundedCounter extends CausalCrdt<BoundedCounter, Escrow> {

  private static final BoundedCounter EMPTY =
      new BoundedCounter(Escrow.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private BoundedCounter(
      Escrow store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static BoundedCounter empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state from {@link #era()} and {@link #rows()}.
   *
   * @throws IllegalArgumentException if the era is negative
   */
  public static BoundedCounter of(long era, Map<ReplicaId, EscrowRow> rows) {
    if (era < 0) {
      throw new IllegalArgumentException("era must be at least 0, not " + era);
    }
    return EMPTY.with(Escrow.of(new EscrowEra(era, new TreeMap<>(rows))));
  }

  /**
   * Returns the epoch, which each deletion increments. A generation created by
   * {@link #increment(ReplicaId, long, long)} starts at an epoch derived from its creation time.
   */
  public long era() {
    return store().latest().number();
  }

  /** Returns each replica's totals in this epoch, sorted by replica. */
  public NavigableMap<ReplicaId, EscrowRow> rows() {
    return store().latest().rows();
  }

  /**
   * Returns one state per generation, ascending by {@link #era()}. This counter is their join.
   * There is almost always only one. {@link #era()} and {@link #rows()} describe the last
   * generation.
   */
  public List<BoundedCounter> beginnings() {
    return store().eras().stream().map(era -> with(Escrow.of(era))).toList();
  }

  /**
   * Adds an amount and gives the replica the same number of rights.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<BoundedCounter> increment(ReplicaId replica, long amount) {
    return increment(replica, amount, 0);
  }

  /**
   * Adds an amount, starting a new generation if this state is empty. The time distinguishes the
   * new generation from earlier counters of the same name whose tombstones were collected here.
   * Without it, such a tombstone on another replica would erase the addition.
   *
   * @param nowMs Unix time in milliseconds, or 0 for none. Counters created within about a second
   *     of each other share a generation.
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<BoundedCounter> increment(ReplicaId replica, long amount, long nowMs) {
    EscrowEra era =
        isEmpty() ? EscrowEra.empty(EscrowEra.firstAt(nowMs)) : store().latest();
    return changed(era, replica, era.row(replica).granting(positive(amount)));
  }

  /**
   * Subtracts an amount, using only the replica's own rights.
   *
   * @return empty if the replica has too few rights
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total subtractions would exceed 2^63 - 1
   */
  public Optional<Mutation<BoundedCounter>> decrement(ReplicaId replica, long amount) {
    return taking(replica, amount, EscrowRow::spending);
  }

  /**
   * Transfers rights between replicas without changing the value.
   *
   * @return empty if {@code from} has too few rights
   * @throws IllegalArgumentException if the amount is not positive, or the replicas are the same
   * @throws ArithmeticException if the total transferred to {@code to} would exceed 2^63 - 1
   */
  public Optional<Mutation<BoundedCounter>> transfer(ReplicaId from, ReplicaId to, long amount) {
    if (from.equals(to)) {
      throw new IllegalArgumentException("a replica cannot transfer rights to itself");
    }
    return taking(from, amount, (row, part) -> row.giving(to, part));
  }

  /**
   * Transfers rights to a replica that requested them, without changing the value. The request
   * names a cumulative total, so it is idempotent. Transfers the shortfall from that total or half
   * of the giver's rights, whichever is more, but at most all of its rights.
   *
   * @param era the epoch of the rights; if it has ended, nothing is transferred
   * @param total the minimum that {@code from} should have transferred to {@code to} in that epoch
   * @return a mutation without a change if nothing is transferred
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
   * Returns the amount that the replica can subtract now. It is never negative, provided that no
   * two replicas share an id.
   *
   * @throws ArithmeticException if the rights do not fit in 64 bits
   */
  public long rights(ReplicaId replica) {
    return store().rights(replica).longValueExact();
  }

  /** Returns true if the replica has enough rights to subtract the amount. */
  public boolean mayTake(ReplicaId replica, long amount) {
    return store().rights(replica).compareTo(BigInteger.valueOf(amount)) >= 0;
  }

  /** Returns all replicas that wrote or received rights, in ascending order. */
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
   * Returns the value. It is never negative, provided that no two replicas share an id.
   *
   * @throws ArithmeticException if the value does not fit in 64 bits; see {@link #exactValue()}
   */
  public long value() {
    return exactValue().longValueExact();
  }

  /** Returns the value with arbitrary precision. */
  public BigInteger exactValue() {
    return store().value();
  }

  private Mutation<BoundedCounter> changed(EscrowEra before, ReplicaId replica, EscrowRow row) {
    EscrowEra after = before.with(replica, row);
    return new Mutation<>(
        with(store().with(after)), with(Escrow.of(after.changeOf(replica, before))));
  }

  private BoundedCounter with(Escrow store) {
    return create(store, CausalContext.empty());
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
  List<ReplicaId> replicaList() {
    return List.copyOf(replicas());
  }

  @Override
  BoundedCounter self() {
    return this;
  }

  @Override
  BoundedCounter create(
      Escrow store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new BoundedCounter(store, context, deadlines, times);
  }
}
