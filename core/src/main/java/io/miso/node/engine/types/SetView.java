package io.miso.node.engine.types;

import io.miso.crdt.Value;
import java.util.List;
import java.util.function.Consumer;

/**
 * The elements of a set, as watchers need them to send a large set as differences.
 *
 * @param <S> the class of the type's states
 */
public interface SetView<S> {

  boolean contains(S state, Value element);

  /** Returns the stored elements in canonical order. They can include removed ones. Repeated calls on a state are cheap. */
  List<Value> stored(S state);

  /** Returns the size of {@link #stored}, without sorting. */
  int storedCount(S state);

  /** Visits the elements that may differ between two states of a set, in time proportional to their number. */
  void forEachChanged(S before, S after, Consumer<Value> action);
}
