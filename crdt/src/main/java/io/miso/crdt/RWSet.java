package io.miso.crdt;

import java.util.List;
import java.util.Map;

/**
 * A set in which a remove wins over a concurrent add of the same element. It is the remove-wins set
 * of Baquero, Almeida, Shoker 2014, "Making operation-based CRDTs operation-based", built on a
 * causal context.
 *
 * <p>Each add or remove replaces the element's dots with one new dot that records the kind of
 * write. An element is present if it was added and none of its live dots is a remove.
 *
 * <p>A removed element keeps its dot as a tombstone, so that a concurrent add loses to it. The
 * state therefore also grows with every element ever removed. Deleting the set removes the
 * tombstones.
 */
public final class RWSet extends WritesCrdt<RWSet, Mark> {

  private static final RWSet EMPTY =
      new RWSet(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private RWSet(Writes<Mark> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static RWSet empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static RWSet of(Map<Dot, Mark> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Adds an element.
   *
   * @throws IllegalArgumentException if the element is null
   */
  public Mutation<RWSet> add(ReplicaId replica, Value element) {
    return write(replica, new Mark(element, true), dotsOf(element));
  }

  /**
   * Removes an element. Writes a tombstone even if the element is absent, to win over concurrent
   * adds.
   *
   * @throws IllegalArgumentException if the element is null
   */
  public Mutation<RWSet> remove(ReplicaId replica, Value element) {
    return write(replica, new Mark(element, false), dotsOf(element));
  }

  public boolean contains(Value element) {
    return remembers(element) && !store().isAway(element);
  }

  /** Returns the number of elements, in constant time. */
  public int size() {
    return store().shownCount();
  }

  /** Returns the number of elements plus tombstones. */
  public int termCount() {
    return store().termCount();
  }

  /** Returns true if the element is present or has a tombstone. */
  public boolean remembers(Value element) {
    return !dotsOf(element).isEmpty();
  }

  /** Returns a copy of the elements, in no particular order. */
  public List<Value> elements() {
    return store().terms().stream().filter(this::contains).toList();
  }

  /** Returns the elements in canonical order; see {@link Value}. */
  public List<Value> values() {
    return size() == termCount() ? remembered() : elements();
  }

  /** Like {@link #values()}, but includes removed elements. Repeated calls are cheap. */
  public List<Value> remembered() {
    return store().orderedTerms();
  }

  @Override
  boolean shows(Writes<Mark> store) {
    return store.shownCount() > 0;
  }

  @Override
  public CrdtType type() {
    return CrdtType.RW_SET;
  }

  @Override
  RWSet self() {
    return this;
  }

  @Override
  RWSet create(Writes<Mark> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new RWSet(store, context, deadlines, times);
  }
}
