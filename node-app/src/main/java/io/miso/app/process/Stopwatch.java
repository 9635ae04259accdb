package io.miso.app.process;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Measures elapsed time, and polls with a timeout for conditions that another process cannot
 * signal. This is the program's only reader of the clock.
 */
public final class Stopwatch {
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final long startNanos = System.nanoTime();

  private Stopwatch() {}

  public static Stopwatch start() {
    return new Stopwatch();
  }

  /** The time of day. */
  public static Instant now() {
    return Instant.now();
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Polls every 20 ms, and returns whether the condition became true within the limit. */
  public static boolean await(Duration limit, BooleanSupplier condition) {
    Stopwatch watch = start();
    while (!condition.getAsBoolean()) {
      if (watch.elapsed().compareTo(limit) >= 0) {
        return false;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    return true;
  }
}
