package io.miso.node.identity;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stamps of a node: a hybrid logical clock (Kulkarni et al. 2014). A stamp is the time in milliseconds, shifted by 16 bits, and below it
 * a count of what happened within one millisecond. Stamps only rise, also where somebody sets the clock back. Thread-safe.
 */
public final class HybridClock {

  /** Keeps what was given out beyond the life of a process. */
  @FunctionalInterface
  public interface HighWater {

    /** For nodes whose states do not outlive them either. */
    HighWater IN_MEMORY = stamp -> Long.MAX_VALUE;

    /**
     * Sees to it that no later life of this node gives out a stamp at or below what is returned; called before the first stamp beyond the
     * last return is given out.
     *
     * @return at least the stamp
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
   * A clock that goes on from an earlier life.
   *
   * @param last what was reserved then; 0 in the first
   * @param skew how far ahead of the clock stamps of others may be to be followed
   */
  public HybridClock(NodeClock clock, Duration skew, long last, HighWater highWater) {
    this.clock = clock;
    this.skew = skew;
    this.highWater = highWater;
    this.last = new AtomicLong(last);
    this.reserved = last;
  }

  /** A stamp above all that were given out or followed: that of the time now, unless those are ahead. */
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

  /** Follows a stamp of another node, unless it is too far ahead of the time here: that is reported, at most once a minute. */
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
