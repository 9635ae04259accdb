package io.miso.redis.command;

import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;

/** Parses the timeouts of blocking commands. Each result is in milliseconds, and 0 means no timeout. */
public final class Timeouts {

  private Timeouts() {}

  /** Parses an argument in seconds, which may have a fraction. */
  public static long ofSeconds(Call call, int index) {
    double seconds = Numbers.parseDouble(call.arg(index));
    if (Double.isNaN(seconds)) {
      throw new RedisException("ERR timeout is not a float or out of range");
    }
    return checked(call, (long) Math.ceil(seconds * 1000));
  }

  /** Parses an argument in whole milliseconds. */
  public static long ofMillis(Call call, int index) {
    return checked(
        call,
        call.integer(
            index,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            "ERR timeout is not an integer or out of range"));
  }

  private static long checked(Call call, long timeoutMs) {
    if (timeoutMs < 0) {
      throw new RedisException("ERR timeout is negative");
    }
    if (timeoutMs > Long.MAX_VALUE - call.db().nowMs()) {
      throw new RedisException("ERR timeout is out of range");
    }
    return timeoutMs;
  }
}
