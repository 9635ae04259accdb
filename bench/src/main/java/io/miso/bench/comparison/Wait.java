package io.miso.bench.comparison;

import java.time.Duration;
import java.util.concurrent.Callable;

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

  /** Since a value of {@link System#nanoTime}. */
  public static double millisSince(long began) {
    return (System.nanoTime() - began) / 1e6;
  }
}
