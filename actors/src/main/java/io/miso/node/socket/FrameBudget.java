package io.miso.node.socket;

import java.util.concurrent.atomic.AtomicLong;

/** The heap that the incomplete frames of all direct connections may take. Thread-safe. */
final class FrameBudget {

  /** A connection that holds less is never refused, so that large frames cannot displace ordinary traffic. */
  private static final int FREE_BYTES = 80 * 1024;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  FrameBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  long maxBytes() {
    return maxBytes;
  }

  /** Changes one connection's share. Returns false if that connection has to release it. */
  boolean change(int fromBytes, int toBytes) {
    return usedBytes.addAndGet(toBytes - fromBytes) <= maxBytes
        || toBytes <= Math.max(fromBytes, FREE_BYTES);
  }
}
