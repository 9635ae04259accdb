package io.miso.app.doctor;

import java.time.Duration;

/**
 * Whether the clock of a node is that of this machine. Of concurrent assignments to an LWWRegister the one with the later time stays.
 *
 * @param skew how far ahead stamps of others are followed (miso.limits.clock-skew)
 */
record ClockCheck(Duration skew) {
  private static final Finding.Check CHECK = new Finding.Check("clock");

  /** Answers have whole seconds, and take some time. */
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
