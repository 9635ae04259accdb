package io.miso.bench.writers;

import org.HdrHistogram.Histogram;

/** The outcomes of requests. The histograms have the latencies of successful requests, in nanoseconds. */
final class Tally {
  private static final int DIGITS = 3;

  final Histogram cold = new Histogram(DIGITS);
  final Histogram warm = new Histogram(DIGITS);

  /** See {@link LagProbe}; empty if the run has none. */
  final Histogram lag = new Histogram(DIGITS);

  long successes;
  long errors;
  String sampleError = "";

  void succeeded(long nanos, boolean isCold, boolean isWarm) {
    successes++;
    if (isCold) {
      cold.recordValue(nanos);
    }
    if (isWarm) {
      warm.recordValue(nanos);
    }
  }

  void failed(RuntimeException error) {
    if (errors++ == 0) {
      sampleError = String.valueOf(error.getMessage());
    }
  }

  void add(Tally other) {
    cold.add(other.cold);
    warm.add(other.warm);
    if (errors == 0) {
      sampleError = other.sampleError;
    }
    successes += other.successes;
    errors += other.errors;
  }
}
