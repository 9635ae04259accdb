package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The types whose dots carry a {@link Cell}. They share one encoding, and a deletion that writes resets. */
public sealed interface CellBased extends Dotted<Cell> permits CellCrdt {

  /** Returns the number of visible elements. A register and a sketch have at most one. */
  int size();

  /**
   * Removes all content. Unlike after {@link Crdt#delete}, a concurrent contribution keeps only the amount that this state has not seen.
   *
   * @param replica writes a reset for each contribution of another replica
   * @throws TooLargeException if the resets for other nodes need more than a quarter of the heap
   */
  Mutation<? extends Crdt<?>> clear(ReplicaId replica);

  /** Returns the keys of all cells in canonical order, including keys that have only resets. The list is a view. */
  List<Value> storedKeys();

  /** Visits the keys that may differ from those of an earlier state, in time proportional to their number. */
  void forEachChangedKey(CellBased before, Consumer<Value> action);

  /**
   * Returns a delta that leads from an earlier state to this one. It costs about as much as the changes, if the states share their structure.
   *
   * @param earlier a state that this one contains
   */
  Crdt<?> changesSince(Crdt<?> earlier);

  /**
   * Does nothing.
   *
   * @deprecated states have no write buffer
   */
  @Deprecated
  void releaseWriteBuffer();

  /** Returns true if the state has the index for reads in its type's order. The first such read builds it, and later states inherit it. */
  boolean isSorted();

  /** Returns true if a live dot is a reset. */
  boolean hasResets();

  /** Calls the action for each live dot and its cell, in dot order. */
  @Override
  void forEachLive(BiConsumer<Dot, Cell> action);

  /** Returns an unmodifiable copy of the live dots and their cells, in dot order. */
  Map<Dot, Cell> liveDots();

  /**
   * Builds a state or delta of this type from {@link #liveDots} and {@link Crdt#context}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or the type cannot contain one of the cells
   */
  Crdt<?> rebuilt(Map<Dot, Cell> liveDots, CausalContext context);
}
