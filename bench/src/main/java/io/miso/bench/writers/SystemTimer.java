package io.miso.bench.writers;

import java.util.concurrent.locks.LockSupport;

/** The real time since a value of {@link System#nanoTime}. */
record SystemTimer(long start) implements Schedule.Timer {
  @Override
  public long now() {
    return System.nanoTime() - start;
  }

  @Override
  public void sleepUntil(long nanos) {
    for (long left = nanos - now(); left > 0; left = nanos - now()) {
      LockSupport.parkNanos(left);
    }
  }
}
