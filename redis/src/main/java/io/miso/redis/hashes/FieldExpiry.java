package io.miso.redis.hashes;

import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.ExpiryConditions;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.Reply;

/** The commands that set and read the expiry times of a hash's fields. */
final class FieldExpiry {

  static final String MERGE =
      "The latest of concurrent expiry times wins, and HPERSIST wins over any. A concurrent assignment that wins does not get the TTL, and a concurrently removed field stays removed.";

  private static final Reply NO_FIELD = Reply.of(-2);
  private static final Reply NO_TTL = Reply.of(-1);
  private static final Reply REMOVED = Reply.of(2);

  private FieldExpiry() {}

  static void register(CommandTable.Group group) {
    group.write(
        "hexpire",
        -6,
        FIRST,
        call -> expire(call, false, false),
        "Sets the TTL of fields in seconds.",
        MERGE,
        DENYOOM,
        FAST);
    group.write(
        "hpexpire",
        -6,
        FIRST,
        call -> expire(call, true, false),
        "Sets the TTL of fields in milliseconds.",
        MERGE,
        DENYOOM,
        FAST);
    group.write(
        "hexpireat",
        -6,
        FIRST,
        call -> expire(call, false, true),
        "Sets the expiry time of fields as Unix time in seconds.",
        MERGE,
        DENYOOM,
        FAST);
    group.write(
        "hpexpireat",
        -6,
        FIRST,
        call -> expire(call, true, true),
        "Sets the expiry time of fields as Unix time in milliseconds.",
        MERGE,
        DENYOOM,
        FAST);
    group.write(
        "hpersist", -5, FIRST, FieldExpiry::persist, "Removes the TTL of fields.", MERGE, FAST);
    group.read(
        "httl",
        -5,
        FIRST,
        call -> read(call, false, false),
        "Returns the TTL of fields in seconds.",
        FAST);
    group.read(
        "hpttl",
        -5,
        FIRST,
        call -> read(call, true, false),
        "Returns the TTL of fields in milliseconds.",
        FAST);
    group.read(
        "hexpiretime",
        -5,
        FIRST,
        call -> read(call, false, true),
        "Returns the expiry time of fields as Unix time in seconds.",
        FAST);
    group.read(
        "hpexpiretime",
        -5,
        FIRST,
        call -> read(call, true, true),
        "Returns the expiry time of fields as Unix time in milliseconds.",
        FAST);
  }

  /** Converts the time argument at a position, which must not be negative. */
  static long timeAt(Call call, int index, boolean isMilliseconds, boolean isAbsolute) {
    long time = call.integer(index);
    if (time < 0) {
      throw ExpiryTimes.invalid(call);
    }
    return ExpiryTimes.of(call, time, isMilliseconds, isAbsolute);
  }

  private static Reply expire(Call call, boolean isMilliseconds, boolean isAbsolute) {
    FieldList fields = FieldList.of(call, 3, 1);
    ExpiryConditions conditions = ExpiryConditions.of(call, 3, fields.keyword());
    long timeMs = timeAt(call, 2, isMilliseconds, isAbsolute);
    HashValue hash = HashValue.of(call.db(), call.key(1));
    FieldChanges changes = new FieldChanges(call, hash, timeMs);
    Reply replies = fields.map(field -> {
      if (hash.get(field) == null) {
        return NO_FIELD;
      }
      if (!conditions.allow(hash.expiryMs(field), timeMs)) {
        return Reply.ZERO;
      }
      changes.apply(field);
      return changes.removes() ? REMOVED : Reply.ONE;
    });
    changes.raiseEvent();
    return replies;
  }

  private static Reply persist(Call call) {
    FieldList fields = FieldList.afterKey(call);
    HashValue hash = HashValue.of(call.db(), call.key(1));
    FieldChanges changes = new FieldChanges(call, hash, Database.NEVER);
    Reply replies = fields.map(field -> {
      if (hash.get(field) == null) {
        return NO_FIELD;
      }
      return changes.apply(field) ? Reply.ONE : NO_TTL;
    });
    changes.raiseEvent();
    return replies;
  }

  private static Reply read(Call call, boolean isMilliseconds, boolean isAbsolute) {
    FieldList fields = FieldList.afterKey(call);
    HashValue hash = HashValue.of(call.db(), call.key(1));
    return fields.map(field -> hash.get(field) == null
        ? NO_FIELD
        : ExpiryTimes.reply(call, hash.expiryMs(field), isMilliseconds, isAbsolute));
  }
}
