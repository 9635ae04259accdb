package io.miso.redis.keys;

import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.ExpiryConditions;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.Reply;

/** The commands that set and read the expiry time of a key. */
final class Expiry {

  private static final String MERGE =
      "The latest of concurrent expiry times wins, and no TTL wins over any. A concurrently deleted key stays deleted.";

  private Expiry() {}

  static void register(CommandTable.Group group) {
    group.write(
        "expire",
        -3,
        FIRST,
        call -> expire(call, false, false),
        "Sets a TTL in seconds.",
        MERGE,
        FAST);
    group.write(
        "pexpire",
        -3,
        FIRST,
        call -> expire(call, true, false),
        "Sets a TTL in milliseconds.",
        MERGE,
        FAST);
    group.write(
        "expireat",
        -3,
        FIRST,
        call -> expire(call, false, true),
        "Sets the expiry time as Unix time in seconds.",
        MERGE,
        FAST);
    group.write(
        "pexpireat",
        -3,
        FIRST,
        call -> expire(call, true, true),
        "Sets the expiry time as Unix time in milliseconds.",
        MERGE,
        FAST);
    group.write(
        "persist",
        2,
        FIRST,
        call -> Reply.of(ExpiryTimes.persist(call, call.key(1))),
        "Removes the TTL.",
        MERGE,
        FAST);
    group.read(
        "ttl", 2, FIRST, call -> read(call, false, false), "Returns the TTL in seconds.", FAST);
    group.read(
        "pttl",
        2,
        FIRST,
        call -> read(call, true, false),
        "Returns the TTL in milliseconds.",
        FAST);
    group.read(
        "expiretime",
        2,
        FIRST,
        call -> read(call, false, true),
        "Returns the expiry time as Unix time in seconds.",
        FAST);
    group.read(
        "pexpiretime",
        2,
        FIRST,
        call -> read(call, true, true),
        "Returns the expiry time as Unix time in milliseconds.",
        FAST);
  }

  private static Reply expire(Call call, boolean isMilliseconds, boolean isAbsolute) {
    ExpiryConditions conditions = ExpiryConditions.of(call, 3, call.size());
    long timeMs = ExpiryTimes.of(call, call.integer(2), isMilliseconds, isAbsolute);
    if (conditions.isEmpty() && timeMs > call.db().nowMs()) {
      call.db().expectOnlyTtl();
    }
    Key key = call.key(1);
    Crdt<?> state = call.db().find(key);
    if (state == null || (!conditions.isEmpty() && !conditions.allow(state.endMs(), timeMs))) {
      return Reply.ZERO;
    }
    ExpiryTimes.apply(call, key, timeMs);
    return Reply.ONE;
  }

  private static Reply read(Call call, boolean isMilliseconds, boolean isAbsolute) {
    Crdt<?> state = call.db().find(call.key(1));
    return state == null
        ? Reply.of(-2)
        : ExpiryTimes.reply(call, state.endMs(), isMilliseconds, isAbsolute);
  }
}
