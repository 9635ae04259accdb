package io.miso.node.engine.types;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.ScoredSet;

/**
 * Builds the index by which a sorted set, list or log is read in order. A state inherits the index only from a predecessor that already has it. An
 * index that a reader builds on a snapshot is therefore lost to any concurrent write, and so the replica's event loop must build it.
 */
public final class SortedIndexes {

  /** Any reader can afford to sort a lighter state. */
  private static final long MIN_WEIGHT = 4 * 1024;

  private SortedIndexes() {}

  /** Returns true if the type is read in order. */
  public static boolean appliesTo(CrdtType type) {
    return type == CrdtType.SORTED_SET || type == CrdtType.LIST || type == CrdtType.LOG;
  }

  /** Returns true if the state needs {@link #build} before another thread reads it. */
  public static boolean isMissing(Crdt<?> state) {
    return appliesTo(state.type())
        && state.weight() >= MIN_WEIGHT
        && !((CellBased) state).isSorted();
  }

  /** Builds the index if it is missing, and returns the state. */
  public static Crdt<?> build(Crdt<?> state) {
    if (!isMissing(state)) {
      return state;
    }
    if (state instanceof ScoredSet set) {
      var unused = set.members();
    } else if (state instanceof ElementList list) {
      var unused = list.elements();
    } else {
      var unused = ((AppendLog) state).entries();
    }
    return state;
  }
}
