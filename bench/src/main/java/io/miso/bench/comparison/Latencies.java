package io.miso.bench.comparison;

import java.util.Arrays;

/** How long calls took, one after the other, in microseconds. */
public record Latencies(double median, double percentile99) {

  /** What is timed. */
  public interface Call {
    void make() throws InterruptedException;
  }

  public static Latencies of(int calls, Call call) throws InterruptedException {
    long[] nanos = new long[calls];
    for (int i = 0; i < calls; i++) {
      long began = System.nanoTime();
      call.make();
      nanos[i] = System.nanoTime() - began;
    }
    Arrays.sort(nanos);
    return new Latencies(nanos[calls / 2] / 1e3, nanos[(int) (calls * 0.99)] / 1e3);
  }
}
