package io.miso.node.engine.types;

import io.miso.crdt.Value;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** Omits the removed and expired keys that a collection still stores. It takes less than two bits of heap for each key. */
final class VisibleKeys {
  /** The distance between the visible keys whose positions are remembered. */
  private static final int STRIDE = 64;

  private VisibleKeys() {}

  /** Returns a view of the visible keys, whose number is {@code count}. If there are others, it first reads all keys. */
  static List<Value> of(List<Value> stored, int count, Predicate<Value> isVisible) {
    if (stored.size() == count) {
      return stored;
    }
    BitSet visible = new BitSet(stored.size());
    int[] starts = new int[count / STRIDE + 1];
    int found = 0;
    for (int position = 0; position < stored.size(); position++) {
      if (isVisible.test(stored.get(position))) {
        visible.set(position);
        if (found % STRIDE == 0) {
          starts[found / STRIDE] = position;
        }
        found++;
      }
    }
    return new ComputedList<>(found, index -> {
      int position = starts[index / STRIDE];
      for (int step = 0; step < index % STRIDE; step++) {
        position = visible.nextSetBit(position + 1);
      }
      return stored.get(position);
    });
  }
}
