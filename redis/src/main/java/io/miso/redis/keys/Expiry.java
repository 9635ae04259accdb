package io.miso.redis.keys;

import static io.miso.redis.command.ExpiryTimes.MS_PER_SECOND;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.HashSet;
import java.util.Set;

/** The commands that set and read the expiry time of a key. */
final class Expiry {

  private static final String MERGE =
      "The latest of concurrent expiry times wins, and no TTL wins over any. A concurrently deleted key stays deleted.";
  private static final Set<String> CONDITIONS = Set.of("nx", "xx", "gt", "lt");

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
    Set<String> conditions = call.size() == 3 ? Set.of() : conditions(call);
    long timeMs = ExpiryTimes.of(call, call.integer(2), isMilliseconds, isAbsolute);
    if (conditions.isEmpty() && timeMs > call.db().nowMs()) {
      call.db().expectRenewal();
    }
    Key key = call.key(1);
    Crdt<?> state = call.db().find(key);
    if (state == null) {
      return Reply.ZERO;
    }
    for (String condition : conditions) {
      if (!holds(condition, state.endMs(), timeMs)) {
        return Reply.ZERO;
      }
    }
    ExpiryTimes.apply(call, key, timeMs);
    return Reply.ONE;
  }

  private static boolean holds(String condition, long currentMs, long nextMs) {
    return switch (condition) {
      case "nx" -> currentMs == Database.NEVER;
      case "xx" -> currentMs != Database.NEVER;
      case "gt" -> nextMs > currentMs;
      default -> nextMs < currentMs;
    };
  }

  private static Set<String> conditions(Call call) {
    Set<String> conditions = new HashSet<>();
    for (int i = 3; i < call.size(); i++) {
      if (!CONDITIONS.contains(call.option(i))) {
        throw new RedisException("ERR Unsupported option " + call.text(i));
      }
      conditions.add(call.option(i));
    }
    if (conditions.contains("nx") && conditions.size() > 1) {
      throw new RedisException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (conditions.contains("gt") && conditions.contains("lt")) {
      throw new RedisException("ERR GT and LT options at the same time are not compatible");
    }
    return conditions;
  }

  private static Reply read(Call call, boolean isMilliseconds, boolean isAbsolute) {
    Crdt<?> state = call.db().find(call.key(1));
    if (state == null || state.endMs() == Database.NEVER) {
      return Reply.of(state == null ? -2 : -1);
    }
    long ms = isAbsolute ? state.endMs() : state.endMs() - call.db().nowMs();
    return Reply.of(
        isMilliseconds ? ms : Long.divideUnsigned(ms + MS_PER_SECOND / 2, MS_PER_SECOND));
  }
}
