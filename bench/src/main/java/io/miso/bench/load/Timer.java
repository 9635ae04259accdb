package io.miso.bench.load;

import io.miso.bench.comparison.Wait;

/** The nanoseconds since the start of a run. */
public interface Timer {
  long now();

  void sleepUntil(long nanos);

  /** Returns a timer in real time, which starts now. */
  static Timer start() {
    long start = System.nanoTime();
    return new Timer() {
      @Override
      public long now() {
        return System.nanoTime() - start;
      }

      @Override
      public void sleepUntil(long nanos) {
        Wait.untilNanoTime(start + nanos);
      }
    };
  }
}
