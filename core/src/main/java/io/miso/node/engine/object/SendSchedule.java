package io.miso.node.engine.object;

import io.miso.node.engine.loop.LoopClock;
import io.miso.node.operation.ObjectKey;
import java.time.Duration;

/**
 * Decides when the changes of a shard's objects are sent. Redis programs expect a write on the
 * next node soon, so databases have a short interval if none is configured and a peer is near. That
 * interval runs from the previous shipment, so an idle node sends at once.
 *
 * <p>Each shipment costs a commit. If shipments wait long for their commits, the CPU or the disk is
 * overloaded, so the interval grows with that wait, up to the default.
 */
final class SendSchedule {
  private static final long NEAR_INTERVAL_MS = 20;
  private static final Duration NEAR_INTERVAL = Duration.ofMillis(NEAR_INTERVAL_MS);

  /** The interval is at least this many times as long as the wait for a commit. */
  private static final int INTERVAL_PER_WAIT = 2;

  /** The average wait follows about this many shipments. */
  private static final int AVERAGED_WAITS = 8;

  private final EngineScope scope;
  private final LoopClock clock;
  private long nextDatabaseMs = Long.MIN_VALUE;

  /** Only the thread that commits changes it. */
  private volatile double averageWaitMs;

  SendSchedule(EngineScope scope, LoopClock clock) {
    this.scope = scope;
    this.clock = clock;
  }

  /** Returns the interval of the object's CRDTs that have none of their own. */
  Duration interval(ObjectKey object) {
    return hasNearInterval(object) ? NEAR_INTERVAL : scope.intervals().of(object.function());
  }

  /** Returns how long a change of such a CRDT may wait from now on. */
  Duration delay(ObjectKey object) {
    long nowMs = clock.steadyMillis();
    return hasNearInterval(object)
        ? Duration.ofMillis(Math.max(nowMs, nextDatabaseMs) - nowMs)
        : scope.intervals().of(object.function());
  }

  /** Notes that an object's changes are being sent. */
  void sent(ObjectKey object) {
    if (object.isDatabase()) {
      long longestMs = scope.intervals().of(object.function()).toMillis();
      long underLoadMs = Math.min(longestMs, (long) (INTERVAL_PER_WAIT * averageWaitMs));
      nextDatabaseMs = clock.steadyMillis() + Math.max(NEAR_INTERVAL_MS, underLoadMs);
    }
  }

  /** Notes how long a shipment has waited for its commit. */
  void committedAfter(long waitMs) {
    double before = averageWaitMs;
    averageWaitMs = before + (waitMs - before) / AVERAGED_WAITS;
  }

  private boolean hasNearInterval(ObjectKey object) {
    return object.isDatabase()
        && !scope.intervals().isConfigured(object.function())
        && scope.replication().hasNearTarget(object.function());
  }
}
