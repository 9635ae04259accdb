package io.miso.sdk.embedded;

import io.miso.node.operation.CrdtKey;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts a client's writes that wait in the node, so that its reads do not overtake them. CRDTs share a fixed number of counters; a collision only makes a read take the
 * node's queue. Thread-safe.
 */
final class PendingWrites {
  private static final int COUNTERS = 1 << 10;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(COUNTERS);

  /** Returns a stage with the same outcome, which completes once the write no longer counts. */
  <T> CompletionStage<T> track(CrdtKey key, CompletionStage<T> write) {
    if (write.toCompletableFuture().isDone()) {
      return write;
    }
    int index = indexOf(key);
    counts.incrementAndGet(index);
    return write.whenComplete((result, failure) -> counts.decrementAndGet(index));
  }

  boolean mayInclude(CrdtKey key) {
    return counts.get(indexOf(key)) > 0;
  }

  private static int indexOf(CrdtKey key) {
    return (31 * key.object().objectId().hashCode() + key.name().hashCode()) & (COUNTERS - 1);
  }
}
