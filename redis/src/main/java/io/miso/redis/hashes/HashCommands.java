package io.miso.redis.hashes;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.CountingMap.Entry;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Sampling;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Increments;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.AlternatingReplies;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The commands for hashes. */
public final class HashCommands {

  static final String ASSIGNS =
      "Each field merges on its own, like a string: the latest assignment wins, and survives a concurrent removal.";
  static final String REMOVES =
      "Removes the writes that this node has seen. A concurrent write to the field survives.";
  private static final String ADDS = "Concurrent increments of a field add up.";

  private HashCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group group = table.group("hash");
    registerReads(group);
    registerWrites(group);
    FieldExpiry.register(group);
    FieldAccess.register(group);
  }

  private static void registerReads(CommandTable.Group group) {
    group.read(
        "hget", 3, FIRST, call -> Values.reply(field(call)), "Returns the value of a field.", FAST);
    group.read(
        "hmget",
        -3,
        FIRST,
        call -> values(call, hash(call), 2),
        "Returns the values of several fields.",
        FAST);
    group.read(
        "hexists",
        3,
        FIRST,
        call -> Reply.of(field(call) != null),
        "Checks whether a field exists.",
        FAST);
    group.read(
        "hstrlen",
        3,
        FIRST,
        HashCommands::length,
        "Returns the length of a field's value in bytes.",
        FAST);
    group.read(
        "hlen",
        2,
        FIRST,
        call -> Reply.of(hash(call).size()),
        "Returns the number of fields.",
        FAST);
    group.read("hkeys", 2, FIRST, call -> list(call, Entry::key), "Returns all field names.");
    group.read("hvals", 2, FIRST, call -> list(call, Entry::value), "Returns all values.");
    group.read("hgetall", 2, FIRST, HashCommands::getAll, "Returns all fields with their values.");
    group.read("hrandfield", -2, FIRST, HashCommands::random, "Returns random fields.");
    group.read("hscan", -3, FIRST, HashCommands::scan, "Returns one page of the fields.");
  }

  private static void registerWrites(CommandTable.Group group) {
    group.write(
        "hset",
        -4,
        FIRST,
        call -> Reply.of(assign(call)),
        "Assigns fields, and returns the number of new ones.",
        ASSIGNS,
        DENYOOM,
        FAST,
        BLIND);
    group.write(
        "hmset",
        -4,
        FIRST,
        HashCommands::setMany,
        "Assigns fields.",
        ASSIGNS,
        DENYOOM,
        FAST,
        BLIND);
    group.write(
        "hsetnx",
        4,
        FIRST,
        call -> Reply.of(field(call) == null ? assign(call) : 0),
        "Assigns a field if it does not exist.",
        "The condition is checked on this node only. " + ASSIGNS,
        DENYOOM,
        FAST);
    group.write("hdel", -3, FIRST, HashCommands::delete, "Removes fields.", REMOVES, FAST);
    group.write(
        "hincrby",
        4,
        FIRST,
        HashCommands::increment,
        "Adds to the integer in a field.",
        ADDS,
        DENYOOM,
        FAST,
        BLIND);
    group.write(
        "hincrbyfloat",
        4,
        FIRST,
        HashCommands::incrementFloat,
        "Adds to the floating-point number in a field.",
        ADDS,
        DENYOOM,
        FAST,
        BLIND);
  }

  private static HashValue hash(Call call) {
    return HashValue.of(call.db(), call.key(1));
  }

  private static @Nullable Value field(Call call) {
    return hash(call).get(call.arg(2));
  }

  /** Returns the values of the fields from a position on. */
  static Reply values(Call call, HashValue hash, int from) {
    // A field that is repeated shares its bytes, so the reply is no larger than the hash.
    Map<String, Reply> known = new HashMap<>();
    List<Reply> values = new ArrayList<>(call.size() - from);
    for (int i = from; i < call.size(); i++) {
      byte[] field = call.arg(i);
      values.add(known.computeIfAbsent(call.text(i), name -> Values.reply(hash.get(field))));
    }
    return new Reply.Array(values);
  }

  private static Reply length(Call call) {
    Value value = field(call);
    return Reply.of(value == null ? 0 : Values.bytes(value).length);
  }

  private static Reply list(Call call, Function<Entry, Value> part) {
    List<Entry> entries = hash(call).entries();
    List<Value> parts = ComputedList.of(entries, part);
    // A view of copied entries would keep their other halves in memory until a transaction ends.
    return new Reply.Array(ComputedList.of(
        entries instanceof ComputedList ? parts : List.copyOf(parts), Values::reply));
  }

  private static Reply getAll(Call call) {
    return new Reply.Entries(new AlternatingReplies<>(
        hash(call).entries(),
        entry -> Values.reply(entry.key()),
        entry -> Values.reply(entry.value())));
  }

  private static Reply random(Call call) {
    if (call.size() == 2) {
      HashValue hash = hash(call);
      int size = hash.size();
      return Values.reply(
          size == 0 ? null : hash.positions().apply(Sampling.index(size)).key());
    }
    long count = Sampling.count(call);
    boolean withValues = Sampling.hasOption(call, "withvalues");
    HashValue hash = hash(call);
    IntFunction<Entry> positions = hash.positions();
    List<Reply> chosen = new ArrayList<>();
    Sampling.sample(count, hash.size(), index -> replies(positions.apply(index), withValues))
        .forEach(chosen::addAll);
    return withValues ? new Reply.Pairs(chosen) : new Reply.Array(chosen);
  }

  private static List<Reply> replies(Entry entry, boolean withValue) {
    Reply name = Values.reply(entry.key());
    return withValue ? List.of(name, Values.reply(entry.value())) : List.of(name);
  }

  private static Reply scan(Call call) {
    return ScanOptions.scan(
        call,
        RedisType.HASH,
        options -> options.reply(
            hash(call).scan(options), Entry::key, entry -> Values.reply(entry.value())));
  }

  /** Returns the number of new fields. */
  private static int assign(Call call) {
    if (call.size() % 2 == 1) {
      throw RedisException.arity(call.command().name());
    }
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    int created = 0;
    for (int i = 2; i < call.size(); i += 2) {
      created += hash.put(call.arg(i), call.value(i + 1)) ? 1 : 0;
    }
    call.notify(EventClass.HASH, "hset", key);
    return created;
  }

  private static Reply setMany(Call call) {
    assign(call);
    return Reply.OK;
  }

  private static Reply delete(Call call) {
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    int removed = 0;
    for (int i = 2; i < call.size(); i++) {
      removed += hash.remove(call.arg(i)) ? 1 : 0;
    }
    if (removed > 0) {
      call.notifyRemoval(EventClass.HASH, "hdel", key);
    }
    return Reply.of(removed);
  }

  private static Reply increment(Call call) {
    long amount = call.integer(3);
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    long sum = Increments.add(
        hash.get(call.arg(2)),
        amount,
        () -> new RedisException("ERR hash value is not an integer"));
    hash.add(call.arg(2), amount);
    call.notify(EventClass.HASH, "hincrby", key);
    return Reply.of(sum);
  }

  private static Reply incrementFloat(Call call) {
    if (!Increments.isFinite(call.arg(3))) {
      throw new RedisException("ERR value is NaN or Infinity");
    }
    Key key = call.key(1);
    HashValue hash = HashValue.of(call.db(), key);
    Increments.FloatSum sum = Increments.addFloat(
        hash.get(call.arg(2)),
        call.arg(3),
        () -> new RedisException("ERR hash value is not a float"));
    hash.add(call.arg(2), sum);
    call.notify(EventClass.HASH, "hincrbyfloat", key);
    return Values.reply(sum.result());
  }
}
