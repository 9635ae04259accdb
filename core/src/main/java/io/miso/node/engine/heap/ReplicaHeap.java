package io.miso.node.engine.heap;

import java.util.Map;

/** The estimated heap of the replicas in memory. Thread-safe. */
public interface ReplicaHeap {
  Map<String, Long> heapBytesByFunction();

  /** Returns the part of the estimate that is not allocated yet: the indexes that the first use of a large collection builds. */
  default long unbuiltIndexBytes() {
    return 0;
  }
}
