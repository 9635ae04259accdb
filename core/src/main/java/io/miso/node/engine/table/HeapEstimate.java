package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;

/** Estimates the heap of a passivated replica in memory, without the characters of its name. */
public final class HeapEstimate {

  /** The handle, key and metadata of a replica, and its place in the table. */
  private static final long REPLICA_BYTES = 350;

  /** The objects of one entry in a decoded state, and its places in the indexes. */
  private static final long ENTRY_BYTES = 220;

  private HeapEstimate() {}

  public static long of(Crdt<?> state) {
    return of(state.weight(), Published.isSmall(state) ? 0 : state.entryCount());
  }

  /** Like {@link #of(Crdt)}, but decodes nothing. A large state that is packed counts as decoded, because the next read decodes it. */
  public static long of(Published state) {
    return of(state.weight(), state.isSmall() ? 0 : state.entryCount());
  }

  private static long of(long weight, int decodedEntries) {
    return REPLICA_BYTES + weight + ENTRY_BYTES * decodedEntries;
  }
}
