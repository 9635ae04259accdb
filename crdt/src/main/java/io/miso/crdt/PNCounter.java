package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
import io.miso.crdt.Tallies.Tally;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;

/**
 * A counter that can be incremented, decremented (Shapiro et al. 2011, section 3.1.3) and deleted.
 *
 * <p>For each replica and direction it stores the total and the part of it that deletions removed,
 * all joined by maximum. The value is the remaining additions minus the remaining subtractions. The
 * state grows with the number of replicas that ever wrote. A delta is one entry.
 */
public final class PNCounter extends CausalCrdt<PNCounter, Tallies> {

  private static final PNCounter EMPTY =
      new PNCounter(new Causal<>(Tallies.EMPTY, CausalContext.empty()));

  private PNCounter(Causal<Tallies> causal) {
    super(causal);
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
    Tallies tallies = new Tallies(Tally.of(additions), Tally.of(subtractions));
    return EMPTY.with(new Causal<>(tallies, CausalContext.empty()));
  }

  /** Returns each replica's additions, sorted by replica. */
  public List<CounterEntry> additions() {
    return store().added().entries();
  }

  /** Returns each replica's subtractions, sorted by replica. */
  public List<CounterEntry> subtractions() {
    return store().subtracted().entries();
  }

  /**
   * Adds an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<PNCounter> add(ReplicaId replica, long amount) {
    return mutation(
        new Tallies(store().added().added(replica, amount), Tally.EMPTY), CausalContext.empty());
  }

  /**
   * Subtracts an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total subtractions would exceed 2^63 - 1
   */
  public Mutation<PNCounter> subtract(ReplicaId replica, long amount) {
    return mutation(
        new Tallies(Tally.EMPTY, store().subtracted().added(replica, amount)),
        CausalContext.empty());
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
  PNCounter with(Causal<Tallies> changed) {
    return new PNCounter(changed);
  }
}
