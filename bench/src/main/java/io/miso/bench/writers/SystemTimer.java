package io.miso.bench.writers;

import io.miso.bench.comparison.Wait;

/** The real time since a value of {@link System#nanoTime}. */
record SystemTimer(long start) implements Schedule.Timer {
  @Override
  public long now() {
    return System.nanoTime() - start;
  }

  @Override
  public void sleepUntil(long nanos) {
    Wait.untilNanoTime(start + nanos);
  }
}
