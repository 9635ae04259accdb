package io.miso.bench.comparison;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for what a node does in the background, and tells how long things take. */
public final class Wait {
  private static final Duration PATIENCE = Duration.ofMinutes(20);

  private Wait() {}

  /** Asks again after each pause; fails after twenty minutes. */
  public static void until(String what, Duration pause, Callable<Boolean> condition)
      throws Exception {
    long began = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - began > PATIENCE.toNanos()) {
        throw new IllegalStateException("timed out after 20 minutes of waiting until " + what);
      }
      Thread.sleep(pause.toMillis());
    }
  }

  /** Sleeps until {@link System#nanoTime} reaches a value. */
  public static void untilNanoTime(long nanos) {
    for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Since a value of {@link System#nanoTime}. */
  public static double millisSince(long began) {
    return (System.nanoTime() - began) / 1e6;
  }
}
