package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.node.engine.replica.Published;

/** Estimates the heap of a passivated replica in memory, without the characters of its name and its cached pages. */
public final class HeapEstimate {

  /** What a replica with the results of SDK sessions takes in addition, because it cannot be a record. */
  public static final long SESSION_BYTES = 750;

  /** The handle of a record, its metadata, and its place in the table. */
  private static final long RECORD_BYTES = 76;

  /** The same for a large replica, whose fields are objects. */
  private static final long EXPANDED_BYTES = 400;

  private HeapEstimate() {}

  public static long of(Crdt<?> state) {
    return of(state.weight(), Published.isSmall(state), PagedState.heapBytes(state));
  }

  /** Like {@link #of(Crdt)}, but decodes nothing. A large state that is packed counts as decoded, because the next read decodes it. */
  public static long of(Published state) {
    return of(state.weight(), state.isSmall(), state.heapBytes());
  }

  private static long of(long weight, boolean isSmall, long contentBytes) {
    return isSmall ? RECORD_BYTES + weight : EXPANDED_BYTES + contentBytes;
  }
}
