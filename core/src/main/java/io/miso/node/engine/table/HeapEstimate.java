package io.miso.node.engine.table;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.SortedIndexes;

/** Estimates the heap of a passivated replica in memory, without the characters of its name. */
public final class HeapEstimate {

  /** What a replica with the results of SDK sessions takes in addition, because it cannot be a record. */
  public static final long SESSION_BYTES = 750;

  /** The handle of a record, its metadata, and its place in the table. */
  private static final long RECORD_BYTES = 76;

  /** The same for a large replica, whose fields are objects. */
  private static final long EXPANDED_BYTES = 400;

  /** The objects of one entry in a decoded state, and its places in the indexes. */
  private static final long ENTRY_BYTES = 220;

  // Per entry. A log's order also has the decoded key.
  private static final long KEY_INDEX_BYTES = 64;
  private static final long ORDER_BYTES = 64;
  private static final long LOG_ORDER_BYTES = 128;

  private HeapEstimate() {}

  public static long of(Crdt<?> state) {
    return of(state.weight(), Published.isSmall(state), state.entryCount());
  }

  /** Like {@link #of(Crdt)}, but decodes nothing. A large state that is packed counts as decoded, because the next read decodes it. */
  public static long of(Published state) {
    return of(state.weight(), state.isSmall(), state.entryCount());
  }

  /** Returns the heap of the indexes that the first local use of a state builds. */
  static long ofUnbuiltIndexes(Crdt<?> state) {
    if (!(state instanceof CellBased cells)) {
      return 0;
    }
    long order = state.type() == CrdtType.LOG ? LOG_ORDER_BYTES : ORDER_BYTES;
    return state.entryCount()
        * ((cells.isIndexed() ? 0 : KEY_INDEX_BYTES)
            + (SortedIndexes.isMissing(state) ? order : 0));
  }

  private static long of(long weight, boolean isSmall, int entries) {
    return weight + (isSmall ? RECORD_BYTES : EXPANDED_BYTES + ENTRY_BYTES * entries);
  }
}
