package io.miso.crdt;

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
      new GCounter(Tallies.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private GCounter(Tallies store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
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
    return EMPTY.create(Tallies.of(entries, List.of()), CausalContext.empty());
  }

  /** Returns each replica's total, sorted by replica. */
  public List<CounterEntry> entries() {
    return store().entries(Tallies.ADDED);
  }

  /** Returns a delta with one replica's additions and its write time, without deadlines. It is empty if the replica has not added. */
  public GCounter additionsOf(ReplicaId replica) {
    return deltaOf(replica, store().entry(Tallies.ADDED, replica));
  }

  /**
   * Adds an amount.
   *
   * @throws IllegalArgumentException if the amount is not positive
   * @throws ArithmeticException if the replica's total additions would exceed 2^63 - 1
   */
  public Mutation<GCounter> add(ReplicaId replica, long amount) {
    return mutation(store().counted(Tallies.ADDED, replica, amount), CausalContext.empty());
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
  GCounter create(Tallies store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new GCounter(store, context, deadlines, times);
  }
}
