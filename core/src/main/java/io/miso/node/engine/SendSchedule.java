package io.miso.node.engine;

import io.miso.node.operation.ObjectKey;
import java.time.Duration;

/**
 * Decides when the changes of a shard's objects are sent. Redis programs expect a write on the
 * next node soon, so databases have a short interval if none is configured and a peer is near. That
 * interval runs from the previous shipment, so an idle node sends at once.
 */
final class SendSchedule {
  private static final long NEAR_INTERVAL_MS = 20;
  private static final Duration NEAR_INTERVAL = Duration.ofMillis(NEAR_INTERVAL_MS);

  private final EngineScope scope;
  private final LoopClock clock;
  private long nextDatabaseMs = Long.MIN_VALUE;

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
      nextDatabaseMs = clock.steadyMillis() + NEAR_INTERVAL_MS;
    }
  }

  private boolean hasNearInterval(ObjectKey object) {
    return object.isDatabase()
        && !scope.intervals().isConfigured(object.function())
        && scope.replication().hasNearTarget(object.function());
  }
}
