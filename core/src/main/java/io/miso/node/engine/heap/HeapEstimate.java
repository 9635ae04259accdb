package io.miso.node.engine.heap;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.ORMap;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.engine.types.SetView;

/** Estimates the heap of a replica in memory. */
public final class HeapEstimate {

  /** The handle, key and metadata of a replica, and its place in the table. */
  public static final long REPLICA_BYTES = 350;

  /** The objects of one element in a decoded state, and its places in the indexes. */
  private static final long ELEMENT_BYTES = 220;

  private HeapEstimate() {}

  /** Returns the bytes of a passivated replica, without the characters of its name. */
  public static long of(Crdt<?> state) {
    long elements = Published.isSmall(state) ? 0 : elementsOf(state);
    return REPLICA_BYTES + state.weight() + ELEMENT_BYTES * elements;
  }

  private static long elementsOf(Crdt<?> state) {
    if (state instanceof CellBased cells) {
      return cells.size();
    }
    if (state instanceof ORMap map) {
      return map.fieldCount();
    }
    SetView<Crdt<?>> set = DataTypes.of(state).asSet();
    return set == null ? 1 : set.storedCount(state);
  }
}
