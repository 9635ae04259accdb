package io.miso.node.identity;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The time, from the system or from a simulator. */
@FunctionalInterface
public interface NodeClock {
  /** Returns milliseconds since the epoch. The value jumps if the clock is set. */
  long millis();

  /** Returns monotonic milliseconds since an arbitrary past origin, for measuring durations. */
  default long steadyMillis() {
    return millis();
  }

  /** Returns the monotonic time in microseconds, at this clock's resolution. */
  default long steadyMicros() {
    return steadyMillis() * 1_000;
  }

  /** Returns the time to report to other nodes, in milliseconds since the epoch. */
  default long reportedMillis() {
    return millis();
  }

  /** Records another node's current time, in milliseconds since the epoch. */
  default void hasTime(NodeId node, long millis) {}

  /** Returns the machine's uncorrected clock, for callers that do not need the time of day. */
  default NodeClock machine() {
    return this;
  }

  /**
   * Runs a short action after a precise delay. Akka's timers fire up to two ticks late. Completing or cancelling the result prevents the action.
   */
  default CompletableFuture<Void> after(long delayMs, Runnable action) {
    return ExactTimers.after(delayMs, TimeUnit.MILLISECONDS, action);
  }

  /** Like {@link #after}, in microseconds if this clock has that resolution. */
  default CompletableFuture<Void> afterMicros(long delay, Runnable action) {
    return after((delay + 999) / 1_000, action);
  }

  /** The system's clocks. */
  static NodeClock system() {
    return new NodeClock() {
      @Override
      public long millis() {
        return System.currentTimeMillis();
      }

      @Override
      public long steadyMillis() {
        return System.nanoTime() / 1_000_000;
      }

      @Override
      public long steadyMicros() {
        return System.nanoTime() / 1_000;
      }

      @Override
      public CompletableFuture<Void> afterMicros(long delay, Runnable action) {
        return ExactTimers.after(delay, TimeUnit.MICROSECONDS, action);
      }
    };
  }
}
