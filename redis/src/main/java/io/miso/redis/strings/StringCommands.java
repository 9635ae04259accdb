package io.miso.redis.strings;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that read and assign whole strings, and the registration of all string and bitmap commands. */
public final class StringCommands {

  private static final String ASSIGNS =
      "The latest assignment wins. Increments that it has not seen are added to it if it is a number.";
  private static final String CONDITIONAL =
      "The condition is checked on this node only, so it is no lock across nodes. " + ASSIGNS;
  private static final KeySpec PAIRS = KeySpec.range(1, -1, 2);

  private StringCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group group = table.group("string");
    registerReads(group);
    registerAssignments(group);
    Counters.register(group);
    Substrings.register(group);
    group.read(
        "lcs",
        -3,
        KeySpec.FIRST_TWO,
        CommonSubsequence::run,
        "Finds the longest common subsequence of two strings.");
    Bitmaps.register(table.group("bitmap"));
  }

  private static void registerReads(CommandTable.Group group) {
    group.read("get", 2, FIRST, call -> get(call, call.key(1)), "Returns a string.", FAST);
    group.read("mget", -2, KeySpec.ALL, StringCommands::mget, "Returns several strings.", FAST);
    group.write(
        "getdel",
        2,
        FIRST,
        StringCommands::getDel,
        "Returns a string and deletes it.",
        "Two nodes can both return the value. A concurrent write survives.",
        FAST);
    group.write(
        "getex",
        -2,
        FIRST,
        StringCommands::getEx,
        "Returns a string, and sets or removes its TTL.",
        "The latest expiry time wins, and no TTL wins over any. A deleted key stays deleted.",
        FAST);
  }

  private static void registerAssignments(CommandTable.Group group) {
    group.write(
        "set",
        -3,
        FIRST,
        StringCommands::set,
        "Assigns a string, optionally with a condition or a TTL.",
        ASSIGNS + " NX, XX and GET see this node only.",
        DENYOOM,
        BLIND);
    group.write(
        "setex",
        4,
        FIRST,
        call -> setEx(call, "ex"),
        "Assigns a string with a TTL in seconds.",
        ASSIGNS,
        DENYOOM,
        BLIND);
    group.write(
        "psetex",
        4,
        FIRST,
        call -> setEx(call, "px"),
        "Assigns a string with a TTL in milliseconds.",
        ASSIGNS,
        DENYOOM,
        BLIND);
    group.write(
        "setnx",
        3,
        FIRST,
        StringCommands::msetNx,
        "Assigns a string if the key does not exist.",
        CONDITIONAL,
        DENYOOM,
        FAST);
    group.write(
        "getset",
        3,
        FIRST,
        StringCommands::getSet,
        "Assigns a string and returns the previous one.",
        ASSIGNS,
        DENYOOM,
        FAST);
    group.write(
        "mset",
        -3,
        PAIRS,
        StringCommands::mset,
        "Assigns several strings.",
        "Each key merges on its own. " + ASSIGNS,
        DENYOOM,
        BLIND);
    group.write(
        "msetnx",
        -3,
        PAIRS,
        StringCommands::msetNx,
        "Assigns several strings if none of the keys exists.",
        CONDITIONAL,
        DENYOOM);
  }

  private static Reply get(Call call, Key key) {
    return Values.reply(Strings.valueOf(call.db().find(key)));
  }

  private static Reply mget(Call call) {
    // A key that is repeated shares its bytes, so the reply is no larger than the values.
    Map<Key, Reply> known = new HashMap<>();
    List<Reply> values = new ArrayList<>(call.size() - 1);
    for (int i = 1; i < call.size(); i++) {
      values.add(known.computeIfAbsent(
          call.key(i), key -> Values.reply(Strings.valueOrNull(call.db().find(key)))));
    }
    return new Reply.Array(values);
  }

  private static Reply getDel(Call call) {
    Key key = call.key(1);
    Reply value = get(call, key);
    delete(call, key);
    return value;
  }

  private static Reply getEx(Call call) {
    SetOptions options = SetOptions.ofGetEx(call);
    if (!options.mayDelete()) {
      call.db().expectRenewal();
    }
    Key key = call.key(1);
    Value value = Strings.valueOf(call.db().find(key));
    if (value == null) {
      return Reply.NULL;
    }
    long expiryMs = options.expiryMs(call);
    if (expiryMs != Database.NEVER) {
      ExpiryTimes.apply(call, key, expiryMs);
    } else if (options.persists()) {
      ExpiryTimes.persist(call, key);
    }
    return Values.reply(value);
  }

  private static Reply set(Call call) {
    Database db = call.db();
    Key key = call.key(1);
    if (call.size() == 3) {
      assign(call, key, db.find(key), Database.NEVER, 2);
      return Reply.OK;
    }
    SetOptions options = SetOptions.ofSet(call);
    long expiryMs = options.expiryMs(call);
    if (options.readsFirst()) {
      db.requireFetch();
    }
    Crdt<?> current = db.find(key);
    Reply old = options.returnsOld() ? Values.reply(Strings.valueOf(current)) : Reply.NULL;
    if (!options.allows(current != null)) {
      return old;
    }
    if (options.keepsTtl()) {
      Strings.modify(db, key, current, call.arg(2));
      call.notify(EventClass.STRING, "set", key);
    } else {
      assign(call, key, current, expiryMs, 2);
    }
    return options.returnsOld() ? old : Reply.OK;
  }

  private static Reply setEx(Call call, String unit) {
    long expiryMs = SetOptions.expiryMs(call, 2, unit);
    Key key = call.key(1);
    assign(call, key, call.db().find(key), expiryMs, 3);
    return Reply.OK;
  }

  private static Reply getSet(Call call) {
    Reply old = get(call, call.key(1));
    mset(call);
    return old;
  }

  private static Reply mset(Call call) {
    List<Key> keys = keysOfPairs(call);
    keys.forEach(call.db()::requireValid);
    for (int i = 0; i < keys.size(); i++) {
      assign(call, keys.get(i), call.db().find(keys.get(i)), Database.NEVER, 2 * i + 2);
    }
    return Reply.OK;
  }

  private static Reply msetNx(Call call) {
    if (keysOfPairs(call).stream().anyMatch(call.db()::exists)) {
      return Reply.ZERO;
    }
    mset(call);
    return Reply.ONE;
  }

  private static List<Key> keysOfPairs(Call call) {
    if (call.size() % 2 == 0) {
      throw RedisException.arity(call.command().name());
    }
    List<Key> keys = new ArrayList<>(call.size() / 2);
    for (int i = 1; i < call.size(); i += 2) {
      keys.add(call.key(i));
    }
    return keys;
  }

  private static void assign(
      Call call, Key key, @Nullable Crdt<?> current, long expiryMs, int valueIndex) {
    if (expiryMs <= call.db().nowMs()) {
      delete(call, key);
      return;
    }
    Strings.set(call.db(), key, current, call.value(valueIndex), expiryMs);
    call.notify(EventClass.STRING, "set", key);
    if (expiryMs != Database.NEVER) {
      call.notify(EventClass.GENERIC, "expire", key);
    }
  }

  static void delete(Call call, Key key) {
    if (call.db().delete(key)) {
      call.notify(EventClass.GENERIC, "del", key);
    }
  }
}
