package io.miso.crdt;

import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A counter that can be incremented, decremented (Shapiro et al. 2011, section 3.1.3) and deleted.
 *
 * <p>For each replica and direction it stores the total and the part of it that deletions removed,
 * all joined by maximum. The value is the remaining additions minus the remaining subtractions. The
 * state grows with the number of replicas that ever wrote. A delta is one entry.
 */
public final class PNCounter extends CausalCrdt<PNCounter, Tallies> {

  private static final PNCounter EMPTY =
      new PNCounter(Tallies.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private PNCounter(Tallies store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static PNCounter empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #additions()} and {@link #subtractions()}, in any order.
   *
   * @throws IllegalArgumentException if a replica occurs twice in one direction
   */
  public static PNCounter of(
      Collection<CounterEntry> additions, Collection<CounterEntry> subtractions) {
    return EMPTY.create(Tallies.of(additions, subtractions), CausalContext.empty());
  }

  /**
   * Returns the counter to which only one replica has added.
   *
   * @param timeMs the time of its last addition
   * @throws IllegalArgumentException if the total is not positive
   * @deprecated use {@link #add} and {@link #withMetadata}
   */
  @Deprecated
  public static PNCounter ofOnlyAdder(ReplicaId replica, long total, long timeMs) {
    return new PNCounter(
        Tallies.EMPTY.counted(Tallies.ADDED, replica, total),
        CausalContext.empty(),
        Deadlines.NONE,
        WriteTimes.of(replica, timeMs));
  }

  /** Returns the replica if this counter has nothing but the additions of one replica, and otherwise null. Most counters and most deltas have that form. */
  public @Nullable ReplicaId onlyAdder() {
    ReplicaId adder = store().onlyAdder();
    return adder != null
            && deadlines().isEmpty()
            && context().isEmpty()
            && (writeTimes().isEmpty() || writeTimes().hasOnly(adder))
        ? adder
        : null;
  }

  /** Returns each replica's additions, sorted by replica. */
  public List<CounterEntry> additions() {
    return store().entries(Tallies.ADDED);
  }

  /** Returns a delta with one replica's additions and its write time, without deadlines. It is empty if the replica has not added. */
  public PNCounter additionsOf(ReplicaId replica) {
    return deltaOf(replica, store().entry(Tallies.ADDED, replica));
  }

  /** Returns each replica's subtractions, sorted by replica. */
  public List<CounterEntry> subtractions() {
    return store().entries(Tallies.SUBTRACTED);
  }

  /**
   * Adds an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<PNCounter> add(ReplicaId replica, long amount) {
    return mutation(store().counted(Tallies.ADDED, replica, amount), CausalContext.empty());
  }

  /**
   * Subtracts an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total subtractions would exceed 2^63 - 1
   */
  public Mutation<PNCounter> subtract(ReplicaId replica, long amount) {
    return mutation(store().counted(Tallies.SUBTRACTED, replica, amount), CausalContext.empty());
  }

  /**
   * Returns the value.
   *
   * @throws ArithmeticException if the value does not fit in 64 bits; see {@link #exactValue()}
   */
  public long value() {
    return store().value();
  }

  /** Returns the value with arbitrary precision. */
  public BigInteger exactValue() {
    return store().exactValue();
  }

  @Override
  public CrdtType type() {
    return CrdtType.PNCOUNTER;
  }

  @Override
  PNCounter self() {
    return this;
  }

  @Override
  PNCounter create(Tallies store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new PNCounter(store, context, deadlines, times);
  }
}
