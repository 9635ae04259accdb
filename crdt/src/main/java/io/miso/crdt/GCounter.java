package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
import io.miso.crdt.Tallies.Tally;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;

/**
 * A grow-only counter (Shapiro et al. 2011, section 3.1.2) that can be deleted.
 *
 * <p>For each replica it stores the total added and the part of it that deletions removed. Both are
 * joined by maximum, and the value is the sum of their differences. The state grows with the number
 * of replicas that ever wrote. A delta is one entry.
 */
public final class GCounter extends CausalCrdt<GCounter, Tallies> {

  private static final GCounter EMPTY =
      new GCounter(new Causal<>(Tallies.EMPTY, CausalContext.empty()));

  private GCounter(Causal<Tallies> causal) {
    super(causal);
  }

  public static GCounter empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from its {@link #entries()}, in any order.
   *
   * @throws IllegalArgumentException if a replica occurs twice
   */
  public static GCounter of(Collection<CounterEntry> entries) {
    return EMPTY.with(
        new Causal<>(new Tallies(Tally.of(entries), Tally.EMPTY), CausalContext.empty()));
  }

  /** Returns each replica's total, sorted by replica. */
  public List<CounterEntry> entries() {
    return store().added().entries();
  }

  /**
   * Adds an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<GCounter> add(ReplicaId replica, long amount) {
    return mutation(
        new Tallies(store().added().added(replica, amount), Tally.EMPTY), CausalContext.empty());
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
    return CrdtType.GCOUNTER;
  }

  @Override
  GCounter self() {
    return this;
  }

  @Override
  GCounter with(Causal<Tallies> changed) {
    return new GCounter(changed);
  }
}
