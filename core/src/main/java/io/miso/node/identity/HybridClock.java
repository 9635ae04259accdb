package io.miso.node.identity;

import io.miso.crdt.Cell;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's hybrid logical clock (Kulkarni et al. 2014). A timestamp is the time in milliseconds,
 * shifted left by 16 bits, plus a counter of events within that millisecond. Timestamps
 * increase unless the node's clock is set back by more than the skew. They then return to that
 * clock, or this node would win every conflict until the time had caught up. Each CRDT orders a
 * write after those that it replaces by itself. Thread-safe.
 */
public final class HybridClock {

  /** Persists an upper bound of the issued timestamps across restarts. */
  @FunctionalInterface
  public interface HighWater {

    /** For nodes whose states do not survive a restart either. */
    HighWater IN_MEMORY = stamp -> Long.MAX_VALUE;

    /**
     * Stores the timestamp from which this node continues after a restart. Called before a
     * timestamp above the previous result is issued, and after the clock was set back.
     *
     * @return at least {@code stamp}
     */
    long reserve(long stamp);
  }

  private static final Logger LOG = LoggerFactory.getLogger(HybridClock.class);
  private static final int LOGICAL_BITS = Cell.LOGICAL_BITS;
  private static final long WARNING_PAUSE_MS = Duration.ofMinutes(1).toMillis();

  private final NodeClock clock;
  private final long skewMs;
  private final HighWater highWater;
  private final AtomicLong last;
  private final AtomicLong warnedAtMs = new AtomicLong(Long.MIN_VALUE);
  private volatile long reserved;

  /**
   * Creates a clock that continues from an earlier process.
   *
   * @param last the bound reserved by that process, or 0 at the first start
   * @param skew how far a peer's timestamp may be ahead of this clock and still be followed
   */
  public HybridClock(NodeClock clock, Duration skew, long last, HighWater highWater) {
    this.clock = clock;
    this.skewMs = skew.toMillis();
    this.highWater = highWater;
    this.last = new AtomicLong(last);
    this.reserved = last;
  }

  /**
   * Returns the current time's timestamp, raised if necessary above all issued or followed ones.
   */
  public long next() {
    return next(clock.millis());
  }

  /** Like {@link #next()}, for a caller that has just read the node's clock. */
  public long next(long nowMs) {
    if (isAhead(last.get(), nowMs)) {
      returnToClock();
    }
    long stamp = last.accumulateAndGet(stampOf(nowMs), (before, now) -> Math.max(now, before + 1));
    if (stamp > reserved) {
      reserve(stamp);
    }
    return stamp;
  }

  /**
   * Advances to a peer's timestamp. A timestamp that is too far ahead is ignored and logged, at
   * most once a minute.
   */
  public void follow(long stamp) {
    long nowMs = clock.millis();
    if (!isAhead(stamp, nowMs)) {
      last.accumulateAndGet(stamp, Math::max);
    } else {
      warn((stamp >> LOGICAL_BITS) - nowMs);
    }
  }

  private boolean isAhead(long stamp, long nowMs) {
    return (stamp >> LOGICAL_BITS) - nowMs > skewMs;
  }

  /** Reads the clock again, because the caller's time may be that of the start of a long transaction. */
  private synchronized void returnToClock() {
    long before = last.get();
    long nowMs = clock.millis();
    if (isAhead(before, nowMs)) {
      LOG.warn(
          "clock skew: this node's last write is {} ms ahead of its clock, so the clock was or is wrong. New writes use the current time. Check NTP.",
          (before >> LOGICAL_BITS) - nowMs);
      reserved = 0;
      last.set(stampOf(nowMs));
    }
  }

  private synchronized void reserve(long stamp) {
    if (stamp > reserved) {
      reserved = highWater.reserve(stamp);
    }
  }

  private void warn(long aheadMs) {
    long nowMs = clock.steadyMillis();
    long before = warnedAtMs.get();
    if ((before == Long.MIN_VALUE || nowMs - before >= WARNING_PAUSE_MS)
        && warnedAtMs.compareAndSet(before, nowMs)) {
      LOG.warn(
          "clock skew: a register was assigned on a node whose clock is {} ms ahead of this node's. Concurrent assignments lose to"
              + " that one until the other clocks catch up. Check NTP on all nodes.",
          aheadMs);
    }
  }

  private static long stampOf(long millis) {
    return millis << LOGICAL_BITS;
  }
}
