package io.miso.node.identity;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The time, from the system or from a simulator. */
@FunctionalInterface
public interface NodeClock {
  /** Milliseconds since the epoch. It jumps where somebody sets the clock. */
  long millis();

  /** Milliseconds since some moment before the start, for how long something takes. It never jumps. */
  default long steadyMillis() {
    return millis();
  }

  /** The same in microseconds, as far as this clock tells them. */
  default long steadyMicros() {
    return steadyMillis() * 1_000;
  }

  /** Another node has this time now, in milliseconds since the epoch. */
  default void hasTime(NodeId node, long millis) {}

  /** Of the machine itself, for those who need no time of day. */
  default NodeClock machine() {
    return this;
  }

  /** Runs something short after a while, and at once then: Akka's timers are two ticks and more late, which is 20 ms. */
  default CompletableFuture<Void> after(long delayMs, Runnable action) {
    return CompletableFuture.runAsync(
        action, CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run));
  }

  /** As above, for less than a millisecond as well, where this clock tells that. */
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
        return CompletableFuture.runAsync(
            action, CompletableFuture.delayedExecutor(delay, TimeUnit.MICROSECONDS, Runnable::run));
      }
    };
  }
}
