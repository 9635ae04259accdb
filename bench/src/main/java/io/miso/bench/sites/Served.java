package io.miso.bench.sites;

/**
 * A request that got its reply in time. Times are milliseconds since the end of the warm-up.
 *
 * @param count the result of {@link Request#send}
 */
record Served(double dueMs, double sentMs, double repliedMs, long count) {
  double latencyMs() {
    return repliedMs - dueMs;
  }
}
