package io.miso.node.failover;

import java.util.function.LongSupplier;

/** A monotonic time that leaves out this process's long pauses. A node that was frozen therefore does not suspect the others. */
final class RunningTime {
  private static final long MAX_STEP_MS = 500;

  private final LongSupplier steadyMs;
  private long lastReadMs;
  private long nowMs;
  private long wakeMs;

  RunningTime(LongSupplier steadyMs) {
    this.steadyMs = steadyMs;
    this.lastReadMs = steadyMs.getAsLong();
  }

  long nowMs() {
    long readMs = steadyMs.getAsLong();
    nowMs += Math.min(Math.max(MAX_STEP_MS, wakeMs - nowMs), readMs - lastReadMs);
    lastReadMs = readMs;
    return nowMs;
  }

  /** Notes that the actor's timer is set to a time. The wait for it is no pause. */
  void sleepUntil(long timeMs) {
    wakeMs = timeMs;
  }

  long since(long earlierMs) {
    return nowMs() - earlierMs;
  }
}
