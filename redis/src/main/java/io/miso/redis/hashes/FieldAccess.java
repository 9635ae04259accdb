package io.miso.redis.hashes;

import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** The commands that read or assign fields, and in the same step change their TTLs or remove them. */
final class FieldAccess {

  private static final Set<String> TIMES = Set.of("ex", "px", "exat", "pxat");

  /** A command can have one option of each group. */
  private static final List<Set<String>> GET_OPTIONS =
      List.of(Set.of("ex", "px", "exat", "pxat", "persist"));

  private static final List<Set<String>> SET_OPTIONS = List.of(
      Set.of("ex", "px", "exat", "pxat", "keepttl"), Set.of("nx", "xx"), Set.of("fnx", "fxx"));

  private FieldAccess() {}

  static void register(CommandTable.Group group) {
    group.write(
        "hgetex",
        -5,
        FIRST,
        FieldAccess::getAndExpire,
        "Returns the values of fields, and sets or removes their TTL.",
        FieldExpiry.MERGE,
        FAST);
    group.write(
        "hsetex",
        -6,
        FIRST,
        FieldAccess::setAndExpire,
        "Assigns fields with a TTL.",
        "The conditions are checked on this node only. " + HashCommands.ASSIGNS
            + " A TTL stays with its assignment.",
        DENYOOM,
        FAST);
    group.write(
        "hgetdel",
        -5,
        FIRST,
        FieldAccess::getAndDelete,
        "Returns the values of fields, and removes the fields.",
        HashCommands.REMOVES,
        FAST);
  }

  /** Returns the position of each option. */
  private static Map<String, Integer> options(FieldList fields, List<Set<String>> groups) {
    Map<String, Integer> positions = new HashMap<>();
    for (int i = 2; i < fields.keyword(); i++) {
      String option = fields.call().option(i);
      Set<String> group = groups.stream()
          .filter(each -> each.contains(option))
          .findFirst()
          .orElseThrow(RedisException::syntax);
      positions.put(option, i);
      if (group.stream().filter(positions::containsKey).count() > 1
          || (TIMES.contains(option) && ++i == fields.keyword())) {
        throw RedisException.syntax();
      }
    }
    return positions;
  }

  private static OptionalLong expiryTime(Call call, Map<String, Integer> options) {
    return options.entrySet().stream()
        .filter(option -> TIMES.contains(option.getKey()))
        .mapToLong(option -> FieldExpiry.timeAt(
            call,
            option.getValue() + 1,
            option.getKey().startsWith("p"),
            option.getKey().endsWith("at")))
        .findFirst();
  }

  private static Reply getAndExpire(Call call) {
    FieldList fields = FieldList.of(call, 2, 1);
    Map<String, Integer> options = options(fields, GET_OPTIONS);
    HashValue hash = HashValue.of(call.db(), call.key(1));
    FieldChanges changes =
        new FieldChanges(call, hash, expiryTime(call, options).orElse(Database.NEVER));
    Reply values = HashCommands.values(call, hash, fields.first());
    for (int i = fields.first(); i < call.size() && !options.isEmpty(); i++) {
      if (hash.get(call.arg(i)) != null) {
        changes.apply(call.arg(i));
      }
    }
    changes.raiseEvent();
    return values;
  }

  private static Reply setAndExpire(Call call) {
    FieldList fields = FieldList.of(call, 2, 2);
    Map<String, Integer> options = options(fields, SET_OPTIONS);
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    OptionalLong timeMs = expiryTime(call, options);
    if (!conditionsHold(options.keySet(), hash, fields)) {
      return Reply.ZERO;
    }
    long nowMs = call.db().nowMs();
    for (int i = fields.first(); i < call.size(); i += 2) {
      byte[] field = call.arg(i);
      long keptMs = options.containsKey("keepttl") ? hash.expiryMs(field) : Database.NEVER;
      hash.put(field, call.value(i + 1), timeMs.orElse(keptMs), nowMs);
    }
    call.notify(EventClass.HASH, "hset", key);
    if (timeMs.isPresent()) {
      call.notify(EventClass.HASH, "hexpire", key);
      if (timeMs.getAsLong() <= nowMs) {
        call.notifyRemoval(EventClass.HASH, "hexpired", key);
      }
    }
    return Reply.ONE;
  }

  private static boolean conditionsHold(Set<String> options, HashValue hash, FieldList fields) {
    Call call = fields.call();
    if (options.contains(call.db().exists(call.key(1)) ? "nx" : "xx")) {
      return false;
    }
    for (int i = fields.first(); i < call.size(); i += 2) {
      if (options.contains(hash.get(call.arg(i)) == null ? "fxx" : "fnx")) {
        return false;
      }
    }
    return true;
  }

  private static Reply getAndDelete(Call call) {
    FieldList fields = FieldList.afterKey(call);
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    int before = hash.size();
    Reply values = fields.map(field -> {
      Reply value = Values.reply(hash.get(field));
      hash.remove(field);
      return value;
    });
    if (hash.size() < before) {
      call.notifyRemoval(EventClass.HASH, "hdel", key);
    }
    return values;
  }
}
