package io.miso.app.doctor;

import java.time.Duration;

/**
 * Checks that a node's clock agrees with this machine's. Clocks matter because the later of two
 * concurrent assignments to an LWWRegister wins.
 *
 * @param skew how far ahead a peer's timestamps may be and still be followed
 *     (miso.limits.clock-skew)
 */
record ClockCheck(Duration skew) {
  private static final Finding.Check CHECK = new Finding.Check("clock");

  /** The measurement error: responses have whole seconds and take time to arrive. */
  private static final Duration UNCERTAIN = Duration.ofSeconds(5);

  static Finding unchecked() {
    return CHECK.warning("the clocks of other nodes were not checked", AnswerCheck.WITH_FILES);
  }

  Finding of(String node, Duration ahead) {
    Duration difference = ahead.abs();
    if (difference.compareTo(UNCERTAIN) <= 0) {
      return CHECK.ok("the clock of " + node + " agrees with this machine's");
    }
    String what = "the clock of " + node + " is " + difference.toSeconds() + " s "
        + (ahead.isNegative() ? "behind" : "ahead of") + " this machine's";
    String advice = "synchronize both clocks with NTP ('timedatectl' shows the status)";
    return difference.compareTo(skew) > 0 ? CHECK.fault(what, advice) : CHECK.warning(what, advice);
  }
}
