package io.miso.node.failover;

import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.voting.Heartbeats;
import java.util.List;

/**
 * Tells a replay that is slow because it removes many elements from one that is stuck. A trim is a few bytes in the feed, so its size in bytes says nothing
 * about its duration.
 */
record ReplayPace(List<Incoming> records, long beganMs) {
  /** A quarter of the rate at which one core removes the members of a sorted set on disk. */
  private static final long MIN_DOTS_PER_MS = 5;

  /** Returns true if the replay takes long enough to need an explanation, and its size is one. */
  boolean isBusy(long nowMs) {
    long elapsedMs = nowMs - beganMs;
    return elapsedMs >= Heartbeats.INTERVAL_MS
        && records.stream()
            .anyMatch(record -> !record.isFull()
                && record.state().context().hasMoreDotsThan(MIN_DOTS_PER_MS * elapsedMs));
  }
}
