package io.miso.redis.command;

import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;

/** Converts the time arguments of commands to expiry times. */
public final class ExpiryTimes {

  public static final int MS_PER_SECOND = 1000;

  private ExpiryTimes() {}

  /**
   * Returns Unix time in milliseconds, which is never {@link Database#NEVER}.
   *
   * @throws RedisException if the time overflows
   */
  public static long of(Call call, long time, boolean isMilliseconds, boolean isAbsolute) {
    try {
      long ms = isMilliseconds ? time : Math.multiplyExact(time, MS_PER_SECOND);
      return Math.min(isAbsolute ? ms : Math.addExact(ms, call.db().nowMs()), Database.NEVER - 1);
    } catch (ArithmeticException overflow) {
      throw invalid(call);
    }
  }

  public static RedisException invalid(Call call) {
    return new RedisException("ERR invalid expire time in '" + call.command().name() + "' command");
  }

  /** Returns an expiry time in the unit that a command reports, or -1 for {@link Database#NEVER}. */
  public static Reply reply(Call call, long timeMs, boolean isMilliseconds, boolean isAbsolute) {
    if (timeMs == Database.NEVER) {
      return Reply.of(-1);
    }
    long ms = isAbsolute ? timeMs : timeMs - call.db().nowMs();
    return Reply.of(
        isMilliseconds ? ms : Long.divideUnsigned(ms + MS_PER_SECOND / 2, MS_PER_SECOND));
  }

  /** Sets the expiry time of a key that exists, or deletes the key if the time has passed, and raises the event. */
  public static void apply(Call call, Key key, long timeMs) {
    Database db = call.db();
    db.expireAt(key, timeMs);
    call.notify(EventClass.GENERIC, timeMs <= db.nowMs() ? "del" : "expire", key);
  }

  /** Removes the TTL of a key, and raises the event. Returns false if the key has no TTL. */
  public static boolean persist(Call call, Key key) {
    boolean expires = call.db().expiryTime(key) != Database.NEVER;
    call.db().expireAt(key, Database.NEVER);
    if (expires) {
      call.notify(EventClass.GENERIC, "persist", key);
    }
    return expires;
  }
}
