package io.miso.node.engine.replica;

import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import java.util.function.BooleanSupplier;

/** Decides when a replica with deadlines next needs attention (docs/adr/0032-expiry.md). */
public final class ExpiryTimer {
  /** How often a replica retries a purge that has to wait until the peers are in sync. */
  private static final long RETRY_MS = 10 * 60_000;

  /** The pause between the steps of a large purge. */
  private static final long STEP_MS = 1_000;

  private ExpiryTimer() {}

  /** Returns when the next deadline passes or a purge is due, or {@link Deadlines#NEVER}. The state must be {@link Crdt#asOf} the given time. */
  public static long nextMs(Crdt<?> state, long timeMs) {
    if (isPending(state, timeMs)) {
      return state.nextMs(timeMs);
    }
    long purgeMs = state.purgeDueMs(true);
    if (purgeMs <= timeMs) {
      boolean hasBacklog = state instanceof CountingMap hash && hash.hasPurgeBacklog(timeMs);
      purgeMs = Math.min(state.purgeDueMs(false), timeMs + (hasBacklog ? STEP_MS : RETRY_MS));
    }
    return Math.min(state.nextMs(timeMs), purgeMs);
  }

  /** Returns the state after any purge that is due. */
  public static Crdt<?> purged(Crdt<?> state, long nowMs, BooleanSupplier peersInSync) {
    return state.expires() && !isRetained(state, nowMs) && state.purgeDueMs(true) <= nowMs
        ? state.purged(nowMs, peersInSync.getAsBoolean())
        : state;
  }

  /** Returns true if no deadline has passed, so that no purge is due before the next one. Map fields have their own deadlines. */
  private static boolean isPending(Crdt<?> state, long timeMs) {
    return state.type() != CrdtType.OR_MAP && state.nextMs(Long.MIN_VALUE) > timeMs;
  }

  /** Returns true if it is plain that no purge is due: nothing has expired, or few lifetimes have, and recently. */
  private static boolean isRetained(Crdt<?> state, long nowMs) {
    boolean hasFewLifetimes = state.deadlines().lifetimes().size() <= Deadlines.RETAINED_LIFETIMES;
    return isPending(state, hasFewLifetimes ? nowMs - Deadlines.RETENTION_MS : nowMs);
  }
}
