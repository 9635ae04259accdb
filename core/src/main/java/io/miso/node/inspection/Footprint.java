package io.miso.node.inspection;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.table.HeapEstimate;
import java.util.OptionalLong;

/**
 * The size and the lifetime of a CRDT.
 *
 * @param heapBytes the estimated heap usage while it is in memory, without its name
 * @param ttlMs the time until all its content has expired; empty if some never does
 */
public record Footprint(long heapBytes, OptionalLong ttlMs) {

  static Footprint of(Crdt<?> state, long nowMs) {
    long endMs = state.endMs();
    return new Footprint(
        HeapEstimate.of(state),
        endMs == Deadlines.NEVER
            ? OptionalLong.empty()
            : OptionalLong.of(Math.max(0, endMs - nowMs)));
  }
}
