package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import java.time.Duration;

/** Checks the arguments of calls. Each method returns its argument, or throws {@link MisoException.InvalidRequest}. */
final class Arguments {

  private static final Duration SHORTEST_WAIT = Duration.ofMillis(1);
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

  private Arguments() {}

  static int positive(String field, int number) {
    if (number <= 0) {
      throw invalid(field, "must be above 0, not " + number);
    }
    return number;
  }

  static int limit(int limit) {
    return positive("limit", limit);
  }

  static double score(String field, double score) {
    if (Double.isNaN(score)) {
      throw invalid(field, "must not be NaN");
    }
    return score;
  }

  /** Checks the timeout of a sync or a delivery. */
  static Duration timeout(Duration timeout) {
    if (timeout.compareTo(SHORTEST_WAIT) < 0 || timeout.compareTo(LONGEST_WAIT) > 0) {
      throw invalid(
          "timeout_ms", "must be from 1 to " + LONGEST_WAIT.toMillis() + ", not " + timeout);
    }
    return timeout;
  }

  static MisoException invalid(String field, String message) {
    return new MisoException.InvalidRequest(field, field + ": " + message);
  }
}
