package io.miso.node.storage.pages;

import io.miso.crdt.FullCollections;
import io.miso.node.identity.NodeClock;
import java.util.function.BooleanSupplier;

/** Requests a garbage collection to free disk space, as the JDK does for direct buffers. Its pause grows with the heap, and so must its gain. */
public final class HeapCollector implements PageSweeper.Collector {
  private static final long MIN_INTERVAL_MS = 5_000;
  private static final long MAX_INTERVAL_MS = 600_000;

  private final BooleanSupplier isSpaceShort;
  private final NodeClock clock;
  private long nextMs = Long.MIN_VALUE;
  private long lastGarbageBytes;
  private long collections = FullCollections.count();
  private long intervalMs = MIN_INTERVAL_MS;

  public HeapCollector(BooleanSupplier isSpaceShort, NodeClock clock) {
    this.isSpaceShort = isSpaceShort;
    this.clock = clock;
  }

  @Override
  public boolean collectFor(long garbageBytes) {

    boolean isWorthIt =
        isSpaceShort.getAsBoolean() || garbageBytes > FullCollections.usedBytes() / 2;
    if (!isWorthIt || clock.steadyMillis() < nextMs) {
      return false;
    }
    FullCollections.runUnlessSince(collections);
    collections = FullCollections.count();
    // A reader may hold the pages for a long time.
    intervalMs = garbageBytes == lastGarbageBytes
        ? Math.min(MAX_INTERVAL_MS, 2 * intervalMs)
        : MIN_INTERVAL_MS;
    lastGarbageBytes = garbageBytes;
    nextMs = clock.steadyMillis() + intervalMs;
    return true;
  }
}
