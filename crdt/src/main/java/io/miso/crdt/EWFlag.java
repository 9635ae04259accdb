package io.miso.crdt;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * A flag on which enable wins over a concurrent disable (Almeida, Shoker, Baquero 2018, on causal
 * CRDTs). A flag that was never written is false.
 *
 * <p>Enabling replaces the observed dots with one new dot, and disabling removes them. The state
 * grows with the number of concurrent enables.
 */
public final class EWFlag extends WritesCrdt<EWFlag, Value> {

  private static final EWFlag EMPTY =
      new EWFlag(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private EWFlag(
      Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static EWFlag empty() {
    return EMPTY;
  }

  private static final Value ENABLED = Value.of(true);

  /**
   * Rebuilds a state or delta from the dots of {@link #liveDots()} and from {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context
   */
  public static EWFlag of(Collection<Dot> liveDots, CausalContext context) {
    Map<Dot, Value> live = new TreeMap<>();
    liveDots.forEach(dot -> live.put(dot, ENABLED));
    return EMPTY.rebuilt(live, context);
  }

  public Mutation<EWFlag> enable(ReplicaId replica) {
    return overwrite(replica, ENABLED);
  }

  /** Disables the flag if it is enabled. Writes no dot, so it needs no replica id. */
  public Mutation<EWFlag> disable() {
    return remove(dots());
  }

  public boolean value() {
    return isLive();
  }

  @Override
  public CrdtType type() {
    return CrdtType.EW_FLAG;
  }

  @Override
  EWFlag self() {
    return this;
  }

  @Override
  EWFlag create(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new EWFlag(store, context, deadlines, times);
  }
}
