package io.miso.node.replication.fetch;

import java.time.Duration;
import java.util.Arrays;

/**
 * Decides from the round trips of one stream whether a peer is near, and when to measure again.
 *
 * <p>A round trip includes the work of both nodes, and on a cold or busy JVM that alone exceeds the threshold. Distance adds a constant
 * delay and load a varying one, so a peer is far only if its round trips are slow and steady, or all very slow. In doubt, it is near.
 */
final class Distance {
  static final long WINDOW_MS = 60_000;
  static final long IDLE_PROBE_MS = 20_000;

  /** The number of recent round trips that count. */
  private static final int SAMPLES = 32;

  /** A round trip of this many times the threshold is very slow. */
  private static final int VERY_SLOW = 8;

  private static final int MIN_VERY_SLOW_SAMPLES = 8;

  /** Until this many slow round trips in a row, the peer is measured at each heartbeat, in case it was only busy. */
  private static final int SETTLED = 3 * SAMPLES;

  private final long thresholdMs;

  /** A ring of the latest round trips since the last quick one. */
  private final long[] slowMs = new long[SAMPLES];

  private long slowCount;
  private boolean isFar;
  private boolean wasQuick;
  private long quickUntilMs = Long.MIN_VALUE;
  private long nextProbeMs = Long.MIN_VALUE;

  Distance(Duration threshold) {
    this.thresholdMs = Math.max(1, threshold.toMillis());
  }

  void add(long roundTripMs, long nowMs) {
    if (roundTripMs < thresholdMs) {
      slowCount = 0;
      wasQuick = true;
      quickUntilMs = nowMs + WINDOW_MS;
    } else {
      slowMs[(int) (slowCount++ % SAMPLES)] = roundTripMs;
    }
    isFar = !hasQuickRoundTrip(nowMs) && showsDistance();
    nextProbeMs = slowCount == 0 || slowCount >= SETTLED ? nowMs + IDLE_PROBE_MS : nowMs;
  }

  private boolean showsDistance() {
    if (slowCount < MIN_VERY_SLOW_SAMPLES) {
      return false;
    }
    long[] sorted = Arrays.copyOf(slowMs, (int) Math.min(slowCount, SAMPLES));
    Arrays.sort(sorted);
    if (sorted[0] >= VERY_SLOW * thresholdMs) {
      return true;
    }
    // Constant overload is steady too, but it does not move a peer that was quick on this stream.
    if (wasQuick || sorted.length < SAMPLES) {
      return false;
    }
    long spreadMs = sorted[SAMPLES * 3 / 4] - sorted[0];
    return sorted[0] - spreadMs >= thresholdMs;
  }

  boolean isNear() {
    return !isFar;
  }

  boolean hasQuickRoundTrip(long nowMs) {
    return nowMs < quickUntilMs;
  }

  /** Returns true if the next round trip should be measured at once. */
  boolean isUndecided(long nowMs) {
    return !isFar && slowCount < SAMPLES && !hasQuickRoundTrip(nowMs);
  }

  boolean isProbeDue(long nowMs) {
    return nowMs >= nextProbeMs;
  }
}
