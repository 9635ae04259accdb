package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An observed-remove set, in which an add wins over a concurrent remove of the same element
 * (Almeida, Shoker, Baquero 2018, on causal CRDTs).
 *
 * <p>A remove cancels the adds that this replica has observed, and leaves no tombstone. An add
 * replaces the element's dots with one new dot, so repeated adds do not grow the state.
 * {@code add}, {@code remove}, {@code contains} and joining their deltas take O(log n) time.
 */
public final class ORSet extends WritesCrdt<ORSet, Value> {

  private static final ORSet EMPTY =
      new ORSet(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private ORSet(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static ORSet empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static ORSet of(Map<Dot, Value> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Adds an element. An existing element gets a new dot.
   *
   * @throws IllegalArgumentException if the element is null
   */
  public Mutation<ORSet> add(ReplicaId replica, Value element) {
    return write(replica, element, dotsOf(element));
  }

  /** Removes the element if it is present. Writes no dot, so it needs no replica id. */
  public Mutation<ORSet> remove(Value element) {
    return remove(dotsOf(element));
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

  /** Returns the element at a position in the order of {@link #scan}, for random sampling. */
  public Value elementAt(int index) {
    return store().byHash().index().key(index);
  }

  /** Returns about {@code count} elements from a cursor on. */
  public ScanPage<Value> scan(long cursor, int count) {
    return store().byHash().scan(cursor, count, lives -> lives.get(0).write());
  }

  @Override
  public CrdtType type() {
    return CrdtType.OR_SET;
  }

  @Override
  ORSet self() {
    return this;
  }

  @Override
  ORSet create(Writes<Value> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new ORSet(store, context, deadlines, times);
  }
}
