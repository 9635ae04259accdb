package io.miso.node.engine.object;

/** Frees the memory of a shard's tombstones and idle replicas. Only the shard's event loop calls it, apart from {@link #isBehind}. */
public interface Eviction {
  /** Starts a pass over the replicas, unless one is running. */
  void start();

  /** Counts a replica that was created or loaded. */
  void entered();

  /** Returns true if writes should wait for evictions. Thread-safe. */
  boolean isBehind();
}
