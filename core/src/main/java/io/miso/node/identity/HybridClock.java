package io.miso.node.identity;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's hybrid logical clock (Kulkarni et al. 2014). A timestamp is the time in milliseconds,
 * shifted left by 16 bits, plus a counter of events within that millisecond. Timestamps always
 * increase, even if the system clock is set back. Thread-safe.
 */
public final class HybridClock {

  /** Persists an upper bound of the issued timestamps across restarts. */
  @FunctionalInterface
  public interface HighWater {

    /** For nodes whose states do not survive a restart either. */
    HighWater IN_MEMORY = stamp -> Long.MAX_VALUE;

    /**
     * Ensures that after a restart this node issues only timestamps above the result. Called before
     * a timestamp above the previous result is issued.
     *
     * @return at least {@code stamp}
     */
    long reserve(long stamp);
  }

  private static final Logger LOG = LoggerFactory.getLogger(HybridClock.class);
  private static final int LOGICAL_BITS = 16;
  private static final long WARNING_PAUSE_MS = Duration.ofMinutes(1).toMillis();

  private final NodeClock clock;
  private final Duration skew;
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
    this.skew = skew;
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
    if (stamp <= stampOf(nowMs + skew.toMillis())) {
      last.accumulateAndGet(stamp, Math::max);
    } else {
      warn((stamp >> LOGICAL_BITS) - nowMs);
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
