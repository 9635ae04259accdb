package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A register that keeps the least value written to it, in canonical order (see {@link Value}; NaN
 * is the greatest number). ISO 8601 times with an offset compare by their instant.
 *
 * <p>Writing a value that is not less than the current one is not an update. Any other write
 * replaces all observed values. Concurrent values are retained until the next write, so that a
 * deletion removes only what it has observed. The state grows with the number of concurrent writes.
 */
public final class MinRegister extends WritesCrdt<MinRegister, Value> {

  private static final MinRegister EMPTY =
      new MinRegister(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private MinRegister(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static MinRegister empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static MinRegister of(Map<Dot, Value> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Writes the value if it is less than the current one.
   *
   * @throws IllegalArgumentException if the value is null
   */
  public Mutation<MinRegister> write(ReplicaId replica, Value value) {
    Optional<Value> shown = value();
    boolean changes = shown.isEmpty() || RegisterOrder.INSTANCE.compare(value, shown.get()) < 0;
    return changes ? overwrite(replica, value) : remove(List.of());
  }

  /** Returns the least value; empty if never written or deleted. */
  public Optional<Value> value() {
    return store().terms().stream().min(RegisterOrder.INSTANCE);
  }

  @Override
  public CrdtType type() {
    return CrdtType.MIN_REGISTER;
  }

  @Override
  MinRegister self() {
    return this;
  }

  @Override
  MinRegister create(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new MinRegister(store, context, deadlines, times);
  }
}
