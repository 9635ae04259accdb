package io.miso.node.replication.fetch;

import java.time.Duration;

/**
 * Decides from round trips whether a peer is near, and when to measure again. Load only ever adds delay, so the minimum counts: a peer is
 * far once many round trips in a row were slow, and none was quick within the window. An unmeasured peer is near.
 */
final class Distance {
  static final long WINDOW_MS = 60_000;
  static final long IDLE_PROBE_MS = 20_000;

  /** A slow round trip counts once per multiple of the threshold, up to {@link #MAX_WEIGHT}. A cold JVM is only a little too slow. */
  private static final int FAR_WEIGHT = 32;

  private static final int MAX_WEIGHT = 4;

  /** Until this weight, a far peer is measured at each heartbeat, in case it was only busy. */
  private static final int SETTLED_WEIGHT = 4 * FAR_WEIGHT;

  private final long thresholdMs;
  private int slowWeight;
  private long nearUntilMs = Long.MIN_VALUE;
  private long nextProbeMs = Long.MIN_VALUE;

  Distance(Duration threshold) {
    this.thresholdMs = Math.max(1, threshold.toMillis());
  }

  void add(long roundTripMs, long nowMs) {
    if (roundTripMs < thresholdMs) {
      slowWeight = 0;
      nearUntilMs = nowMs + WINDOW_MS;
    } else if (slowWeight < SETTLED_WEIGHT) {
      slowWeight += (int) Math.min(MAX_WEIGHT, roundTripMs / thresholdMs);
    }
    nextProbeMs = slowWeight == 0 || slowWeight >= SETTLED_WEIGHT ? nowMs + IDLE_PROBE_MS : nowMs;
  }

  boolean isNear(long nowMs) {
    return slowWeight < FAR_WEIGHT || nowMs < nearUntilMs;
  }

  boolean hasQuickRoundTrip(long nowMs) {
    return nowMs < nearUntilMs;
  }

  /** Returns true if the next round trip should be measured at once. */
  boolean isUndecided(long nowMs) {
    return slowWeight < FAR_WEIGHT && nowMs >= nearUntilMs;
  }

  boolean isProbeDue(long nowMs) {
    return nowMs >= nextProbeMs;
  }
}
