package io.miso.crdt;

import java.util.List;
import java.util.Map;

/**
 * A multi-value register, which keeps every value that no later assignment has observed (Shapiro et
 * al. 2011, section 3.2.2; Almeida, Shoker, Baquero 2018, on causal CRDTs).
 *
 * <p>An assignment replaces all observed values. Concurrent values are all kept until a later
 * assignment replaces them, so the state grows with the number of concurrent assignments.
 */
public final class MVRegister extends WritesCrdt<MVRegister, Value> {

  private static final MVRegister EMPTY =
      new MVRegister(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private MVRegister(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static MVRegister empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static MVRegister of(Map<Dot, Value> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Replaces all observed values with this value.
   *
   * @throws IllegalArgumentException if the value is null
   */
  public Mutation<MVRegister> assign(ReplicaId replica, Value value) {
    return overwrite(replica, value);
  }

  /**
   * Returns the distinct values in canonical order (see {@link Value}); empty if never assigned or
   * deleted.
   */
  public List<Value> values() {
    return store().orderedTerms();
  }

  @Override
  public CrdtType type() {
    return CrdtType.MV_REGISTER;
  }

  @Override
  MVRegister self() {
    return this;
  }

  @Override
  MVRegister create(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new MVRegister(store, context, deadlines, times);
  }
}
