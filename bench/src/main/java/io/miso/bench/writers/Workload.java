package io.miso.bench.writers;

import java.util.Locale;

/** The kinds of {@link Traffic}, each with its lowest acceptable throughput as a share of the baseline's. */
enum Workload {
  SESSIONS(0.8),
  LIMITER(0.8),
  CACHE(0.8),
  COUNTERS(0.8),
  CARTS(0.65),
  LEADERBOARD(0.65),
  FEED(0.65);

  final double target;

  Workload(double target) {
    this.target = target;
  }

  boolean runsOnSdk() {
    return this == SESSIONS || this == LIMITER || this == COUNTERS;
  }

  /** Returns true if all keys can expire before a restarted server has caught up. */
  boolean hasShortTtls() {
    return this == SESSIONS || this == LIMITER || this == CACHE;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
