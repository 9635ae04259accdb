package io.miso.crdt;

import java.util.Map;

/**
 * A flag on which disable wins over a concurrent enable (the flags of Almeida, Shoker, Baquero
 * 2018, with a dot for both kinds of write). A flag that was never written is false.
 *
 * <p>Each write replaces the observed dots with one new dot that records the value. The flag is
 * true if at least one live dot is an enable and none is a disable. The state grows with the number
 * of concurrent writes.
 */
public final class DWFlag extends WritesCrdt<DWFlag, Value> {

  private static final DWFlag EMPTY =
      new DWFlag(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private DWFlag(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static DWFlag empty() {
    return EMPTY;
  }

  private static final Value ENABLED = Value.of(true);
  private static final Value DISABLED = Value.of(false);

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or its value is not a
   *     boolean
   */
  public static DWFlag of(Map<Dot, Value> liveDots, CausalContext context) {
    for (Value written : liveDots.values()) {
      if (!(written instanceof Value.Bool)) {
        throw new IllegalArgumentException("the value of a flag must be a boolean");
      }
    }
    return EMPTY.rebuilt(liveDots, context);
  }

  public Mutation<DWFlag> enable(ReplicaId replica) {
    return overwrite(replica, ENABLED);
  }

  /**
   * Disables the flag. Writes a dot even if the flag is already false, to win over concurrent
   * enables.
   */
  public Mutation<DWFlag> disable(ReplicaId replica) {
    return overwrite(replica, DISABLED);
  }

  public boolean value() {
    return shows(store());
  }

  @Override
  boolean shows(Writes<Value> store) {
    return store.isLive() && store.dotsOf(DISABLED).isEmpty();
  }

  @Override
  public CrdtType type() {
    return CrdtType.DW_FLAG;
  }

  @Override
  DWFlag self() {
    return this;
  }

  @Override
  DWFlag create(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new DWFlag(store, context, deadlines, times);
  }
}
