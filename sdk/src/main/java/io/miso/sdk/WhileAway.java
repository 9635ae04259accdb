package io.miso.sdk;

import java.time.Duration;

/**
 * The policy for operations that cannot be sent because the SDK is disconnected from the daemon:
 * fail fast, or wait in an offline queue. It does not apply to operations that were already in
 * flight, which wait for their response until the call timeout.
 *
 * @param operations the maximum number of queued operations; further ones fail immediately with
 *     {@link MisoException.Unavailable}
 * @param time how long an operation can stay queued before it fails with
 *     {@link MisoException.Unavailable}
 * @param untilRefused if true, all queued operations fail with {@link MisoException.Unavailable} as
 *     soon as a connection attempt fails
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

  /** Returns a policy that fails operations immediately while the SDK is disconnected. */
  public static WhileAway failFast() {
    return new WhileAway(0, Duration.ZERO, true);
  }

  /**
   * Returns a policy that queues operations and sends them in order after the SDK reconnects.
   *
   * @param operations the maximum number of queued operations; positive
   * @param time the maximum time that an operation stays queued; positive
   */
  public static WhileAway buffer(int operations, Duration time) {
    return new WhileAway(operations, time, false);
  }

  /** The default policy: operations wait for the current attempt, and fail fast after it fails. */
  static WhileAway attempt(int operations, Duration connectTimeout) {
    return new WhileAway(operations, connectTimeout, true);
  }
}
