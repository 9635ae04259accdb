package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.engine.types.SetView;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Sets that are too large to send whole after each change. Watchers receive their differences instead. */
public final class LargeSets {

  /** The largest set that is sent whole. */
  public static final int MOST_ELEMENTS = 5_000;

  private LargeSets() {}

  public static boolean isSet(Crdt<?> state) {
    return DataTypes.of(state).asSet() != null;
  }

  /** Returns true if the state is a large set. */
  public static boolean isOne(Crdt<?> state) {
    SetView<Crdt<?>> set = DataTypes.of(state).asSet();
    return set != null && set.storedCount(state) > MOST_ELEMENTS;
  }

  /** Visits the elements that may differ between two states of a set, possibly several times. */
  public static void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<Value> action) {
    view(after).forEachChanged(before, after, action);
  }

  /** Returns the {@link SetView#stored stored} elements of a set. */
  public static List<Value> ordered(Crdt<?> state) {
    return view(state).stored(state);
  }

  public static boolean contains(Crdt<?> state, Value element) {
    return view(state).contains(state, element);
  }

  private static SetView<Crdt<?>> view(Crdt<?> state) {
    return Objects.requireNonNull(DataTypes.of(state).asSet(), "the state is not a set");
  }
}
