package io.miso.node.engine.table;

/**
 * Keeps writes from outrunning the expiry of evicted replicas, which costs more than writing them. While expired replicas wait on disk, each eviction of a
 * replica with a TTL adds to a debt, and each expiry pays for one. A mass expiry alone therefore delays no write. Thread-safe.
 */
final class ExpiryDebt {
  /** About as many as one sweep evicts from a small heap. */
  static final long ALLOWANCE = 50_000;

  private boolean hasBacklog;
  private long debt;
  private volatile boolean isExceeded;

  synchronized void evicted() {
    if (hasBacklog) {
      isExceeded = ++debt > ALLOWANCE;
    }
  }

  /** @param hasMore true if further replicas have expired */
  synchronized void expired(int count, boolean hasMore) {
    hasBacklog = hasMore;
    debt = hasMore ? Math.max(0, debt - count) : 0;
    isExceeded = debt > ALLOWANCE;
  }

  boolean isExceeded() {
    return isExceeded;
  }
}
