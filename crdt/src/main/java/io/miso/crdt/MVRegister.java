package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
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
      new MVRegister(new Causal<>(Writes.empty(), CausalContext.empty()));

  private MVRegister(Causal<Writes<Value>> causal) {
    super(causal);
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
    return new MVRegister(rebuilt(liveDots, context));
  }

  /**
   * Replaces all observed values with this value.
   *
   * @throws IllegalArgumentException if the value is null
   */
  public Mutation<MVRegister> assign(ReplicaId replica, Value value) {
    return write(replica, value, dots());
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
  MVRegister with(Causal<Writes<Value>> changed) {
    return new MVRegister(changed);
  }
}
