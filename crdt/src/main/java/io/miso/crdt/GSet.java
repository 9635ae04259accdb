package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A grow-only set that can be deleted as a whole. It is the set of Shapiro et al. 2011, section
 * 3.3.1, built on a causal context so that a deletion removes only observed additions.
 *
 * <p>Adding an existing element is a new event, which survives a concurrent deletion. It replaces
 * the element's dots with one new dot, so the state does not grow. {@code add}, {@code contains}
 * and joining the delta of an add take O(log n) time.
 */
public final class GSet extends WritesCrdt<GSet, Value> {

  private static final GSet EMPTY =
      new GSet(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private GSet(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static GSet empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static GSet of(Map<Dot, Value> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Adds an element. An existing element gets a new dot.
   *
   * @throws IllegalArgumentException if the element is null
   */
  public Mutation<GSet> add(ReplicaId replica, Value element) {
    return write(replica, element, dotsOf(element));
  }

  public boolean contains(Value element) {
    return !dotsOf(element).isEmpty();
  }

  public int size() {
    return store().termCount();
  }

  /** Returns an arbitrary element, or empty if the set is empty. */
  public Optional<Value> anyElement() {
    return store().anyTerm();
  }

  /** Returns a copy of the elements, in no particular order. */
  public List<Value> elements() {
    return store().terms();
  }

  /**
   * Returns the elements in canonical order; see {@link Value}. The list is a view whose {@code get} takes O(log n) time.
   */
  public List<Value> values() {
    return store().orderedTerms();
  }

  @Override
  public CrdtType type() {
    return CrdtType.GSET;
  }

  @Override
  GSet self() {
    return this;
  }

  @Override
  GSet create(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new GSet(store, context, deadlines, times);
  }
}
