package io.miso.node.engine.heap;

import java.util.Map;

/** The estimated heap of the replicas in memory. Thread-safe. */
public interface ReplicaHeap {
  Map<String, Long> heapBytesByFunction();
}
