package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.RWSet;
import io.miso.crdt.Value;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sets of any kind that are too large to be told as a whole at each change. */
public final class LargeSets {

  /** Of a set that is told as a whole. */
  public static final int MOST_ELEMENTS = 5_000;

  private LargeSets() {}

  public static boolean isOne(Crdt<?> state) {
    return (state instanceof GSet grow && grow.size() > MOST_ELEMENTS)
        || (state instanceof ORSet set && set.size() > MOST_ELEMENTS)
        || (state instanceof RWSet remembering && remembering.termCount() > MOST_ELEMENTS);
  }

  /** The elements that may differ between two states of one set, and whether each is in the second. Costs little more than that. */
  public static SortedMap<Value, Boolean> difference(Crdt<?> before, Crdt<?> after) {
    SortedMap<Value, Boolean> elements = new TreeMap<>();
    Consumer<Value> changed = value -> elements.put(value, contains(after, value));
    if (after instanceof GSet set) {
      set.forEachChanged((GSet) before, changed);
    } else if (after instanceof ORSet set) {
      set.forEachChanged((ORSet) before, changed);
    } else if (after instanceof RWSet set) {
      set.forEachChanged((RWSet) before, changed);
    }
    return elements;
  }

  /** What a set has in order, which may be more than its elements. Costs little where it was asked for before. */
  public static List<Value> ordered(Crdt<?> state) {
    if (state instanceof GSet set) {
      return set.values();
    }
    return state instanceof ORSet set ? set.values() : ((RWSet) state).remembered();
  }

  public static boolean contains(Crdt<?> state, Value element) {
    return (state instanceof GSet grow && grow.contains(element))
        || (state instanceof ORSet set && set.contains(element))
        || (state instanceof RWSet remembering && remembering.contains(element));
  }
}
