package io.miso.sdk;

import java.time.Duration;

/**
 * What becomes of operations while there is no connection to the daemon. They are those that were never sent: what was sent before the
 * connection broke waits for its answer in any case, for as long as a call may take.
 *
 * @param operations how many may wait; those beyond end {@link MisoException.Unavailable} at once
 * @param time how long each may wait; then it ends {@link MisoException.Unavailable}
 * @param untilRefused whether all end {@link MisoException.Unavailable} as soon as an attempt to connect has failed
 */
public record WhileAway(int operations, Duration time, boolean untilRefused) {

  public WhileAway {
    if (operations < 0) {
      throw new MisoException.InvalidRequest(
          "operations", "operations must not be negative, but is " + operations);
    }
    if (time.isNegative()) {
      throw new MisoException.InvalidRequest("time", "time must not be negative, but is " + time);
    }
  }

  /** Nothing waits: an operation that finds no connection ends at once. */
  public static WhileAway failFast() {
    return new WhileAway(0, Duration.ZERO, true);
  }

  /**
   * Operations wait for the daemon, in order, and are sent when it is there.
   *
   * @param operations how many, above 0
   * @param time how long each, above 0
   */
  public static WhileAway buffer(int operations, Duration time) {
    return new WhileAway(operations, time, false);
  }

  /** Operations wait for the attempt that is under way; once it has failed, they end at once until the daemon is back. */
  static WhileAway attempt(int operations, Duration connectTimeout) {
    return new WhileAway(operations, connectTimeout, true);
  }
}
