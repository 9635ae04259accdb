package io.miso.crdt;

import java.math.BigInteger;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A counter that refuses to drop below 0, even during a network partition. It is the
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
 * decrement could then outlive its rights and make the value negative (docs/adr/0025). A deletion
 * affects only the generations that it has seen: a counter that is created again without knowledge
 * of the previous one keeps its updates (docs/adr/0025).
 */
public final class BoundedCounter extends CausalCrdt<BoundedCounter, Escrow> {

  private static final BoundedCounter EMPTY =
      new BoundedCounter(Escrow.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  /**
   * Owns the row that counts how often continuous spreading was switched; odd means on. No node has
   * this id. The row has spent all that it added, so earlier releases store and replicate it like
   * any other row, and it changes neither the value nor any rights (docs/adr/0025).
   */
  private static final ReplicaId SPREADING = new ReplicaId(0, 0, 2);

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
    EscrowEra era = eraToWrite(nowMs);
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
   * Changes the value and a replica's rights by a signed amount, but records the change in the row of a proxy. The replica's own totals stay unchanged, so the
   * change survives a join with a later version of its row. If that version has spent the same rights, the value can become negative.
   *
   * @param proxy an id that no other version of the replica uses; it is left without rights
   * @return empty if the replica has too few rights
   * @throws IllegalArgumentException if the amount is 0, or the ids are the same
   * @throws ArithmeticException if a total would exceed 2^63 - 1
   */
  public Optional<Mutation<BoundedCounter>> addByProxy(
      ReplicaId replica, ReplicaId proxy, long amount) {
    if (amount > 0) {
      Mutation<BoundedCounter> added = increment(proxy, amount);
      return added.state().transfer(proxy, replica, amount).map(moved -> inSequence(added, moved));
    }
    return transfer(replica, proxy, -amount)
        .flatMap(moved ->
            moved.state().decrement(proxy, -amount).map(spent -> inSequence(moved, spent)));
  }

  private static Mutation<BoundedCounter> inSequence(
      Mutation<BoundedCounter> first, Mutation<BoundedCounter> second) {
    return new Mutation<>(second.state(), first.delta().join(second.delta()));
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
    return give(from, to, era, total, missing -> missing.max(rightsIn(era, from).shiftRight(1)));
  }

  /**
   * Like {@link #give}, but transfers no more than the shortfall.
   *
   * @param keep the rights that {@code from} does not go below
   */
  public Mutation<BoundedCounter> giveSurplus(
      ReplicaId from, ReplicaId to, long era, long total, long keep) {
    BigInteger surplus = exactRights(from).subtract(BigInteger.valueOf(keep));
    return give(from, to, era, total, surplus::min);
  }

  /** @param giftFor returns the amount to transfer for a shortfall */
  private Mutation<BoundedCounter> give(
      ReplicaId from, ReplicaId to, long era, long total, UnaryOperator<BigInteger> giftFor) {
    for (EscrowEra one : store().eras()) {
      EscrowRow row = one.row(from);
      long missing = total - row.givenTo(to);
      if (one.number() == era && missing > 0 && !from.equals(to)) {
        BigInteger gift = one.rights(from).min(giftFor.apply(BigInteger.valueOf(missing)));
        long most = Long.MAX_VALUE - row.givenTo(to);
        long amount = gift.min(BigInteger.valueOf(most)).max(BigInteger.ZERO).longValue();
        if (amount > 0) {
          return changed(one, from, row.giving(to, amount));
        }
      }
    }
    return new Mutation<>(this, EMPTY);
  }

  private BigInteger rightsIn(long era, ReplicaId replica) {
    return store().eras().stream()
        .filter(one -> one.number() == era)
        .map(one -> one.rights(replica))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /**
   * Divides an amount evenly among replicas. Those with the most rights get the remainder, one each,
   * so that as few rights as possible have to move.
   *
   * @param replicas at least one
   */
  public Map<ReplicaId, BigInteger> shares(BigInteger amount, Collection<ReplicaId> replicas) {
    Map<ReplicaId, BigInteger> rights = new TreeMap<>();
    replicas.forEach(replica -> rights.put(replica, exactRights(replica)));
    BigInteger[] division = amount.divideAndRemainder(BigInteger.valueOf(rights.size()));
    int remainder = division[1].intValue();
    Map<ReplicaId, BigInteger> shares = new LinkedHashMap<>();
    rights.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .forEachOrdered(each -> shares.put(
            each.getKey(),
            shares.size() < remainder ? division[0].add(BigInteger.ONE) : division[0]));
    return shares;
  }

  /**
   * Transfers the rights that a replica has above its {@linkplain #shares share} to the others that
   * have less than theirs.
   *
   * @throws ArithmeticException if the total transferred to one replica would exceed 2^63 - 1
   */
  public Mutation<BoundedCounter> spread(ReplicaId from, Collection<ReplicaId> others) {
    NavigableSet<ReplicaId> all = new TreeSet<>(others);
    all.add(from);
    Map<ReplicaId, BigInteger> shares = shares(exactRights(all), all);
    BigInteger surplus = exactRights(from).subtract(shares.get(from));
    BoundedCounter state = this;
    BoundedCounter delta = EMPTY;
    for (Map.Entry<ReplicaId, BigInteger> share : shares.entrySet()) {
      BigInteger gift = surplus.min(share.getValue().subtract(exactRights(share.getKey())));
      if (gift.signum() > 0) {
        Mutation<BoundedCounter> given =
            state.transfer(from, share.getKey(), gift.longValueExact()).orElseThrow();
        state = given.state();
        delta = delta.join(given.delta());
        surplus = surplus.subtract(gift);
      }
    }
    return new Mutation<>(state, delta);
  }

  /** Returns true if the nodes should keep the rights evenly spread. A deletion ends that. */
  public boolean isSpreading() {
    return switches() % 2 == 1;
  }

  /**
   * Starts or stops continuous spreading. Of concurrent calls, the one that has seen more switches
   * wins. Starting creates the counter if necessary.
   *
   * @param nowMs supplies the time of a new generation; see {@link #increment(ReplicaId, long, long)}
   */
  public Mutation<BoundedCounter> setSpreading(boolean spreading, LongSupplier nowMs) {
    if (spreading == isSpreading()) {
      return new Mutation<>(this, EMPTY);
    }
    long next = Math.addExact(switches(), 1);
    return changed(
        eraToWrite(isEmpty() ? nowMs.getAsLong() : 0),
        SPREADING,
        new EscrowRow(next, next, new TreeMap<>()));
  }

  private long switches() {
    long switches = 0;
    for (EscrowEra era : store().eras()) {
      switches = Math.max(switches, era.row(SPREADING).granted());
    }
    return switches;
  }

  private EscrowEra eraToWrite(long nowMs) {
    return isEmpty() ? EscrowEra.empty(EscrowEra.firstAt(nowMs)) : store().latest();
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

  /** Returns a replica's rights with arbitrary precision. */
  public BigInteger exactRights(ReplicaId replica) {
    return store().rights(replica);
  }

  /** Returns the sum of the rights of distinct replicas. */
  public BigInteger exactRights(Collection<ReplicaId> replicas) {
    return replicas.stream().map(this::exactRights).reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the highest id under which a node has written or received rights. */
  public Optional<ReplicaId> latestOn(long nodeHigh, long nodeLow) {
    return Optional.ofNullable(replicas().floor(new ReplicaId(nodeHigh, nodeLow, Long.MAX_VALUE)))
        .filter(id -> id.nodeHigh() == nodeHigh && id.nodeLow() == nodeLow)
        .filter(id -> !id.equals(SPREADING));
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
