package io.miso.redis.sets;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The commands for the intersection, union and difference of sets. */
final class SetAlgebra {

  private static final String STORES =
      "Reads this node's replicas, deletes the destination and adds the members. Concurrent results unite.";

  @FunctionalInterface
  private interface Operation {
    Stream<Value> apply(Database db, List<Key> keys);
  }

  private SetAlgebra() {}

  static void register(CommandTable.Group group) {
    add(group, "sinter", SetAlgebra::intersection, "the members that all sets have.");
    add(group, "sunion", SetAlgebra::union, "the members that any of the sets has.");
    add(group, "sdiff", SetAlgebra::difference, "the members that only the first set has.");
    group.read(
        "sintercard",
        -3,
        KeySpec.NONE.andCountedAt(1),
        SetAlgebra::countIntersection,
        "Counts the members that all sets have.");
  }

  private static void add(
      CommandTable.Group group, String name, Operation operation, String result) {
    group.read(
        name,
        -2,
        KeySpec.ALL,
        call -> SetCommands.reply(compute(call, 1, operation)),
        "Returns " + result);
    group.write(
        name + "store",
        -3,
        KeySpec.ALL,
        call -> store(call, operation),
        "Stores " + result,
        STORES,
        Flag.DENYOOM);
  }

  private static List<Value> compute(Call call, int firstKey, Operation operation) {
    DecodedSize held = new DecodedSize();
    return SetValue.sortedIfSmallIntegerSet(operation
        .apply(call.db(), call.keys(firstKey, call.size()))
        .map(held::hold)
        .toList());
  }

  private static Reply store(Call call, Operation operation) {
    List<Value> members = compute(call, 2, operation);
    Key key = call.key(1);
    boolean existed = call.db().delete(key);
    SetValue.create(call.db(), key, members);
    if (!members.isEmpty()) {
      call.db().expireAt(key, Database.NEVER);
      call.notify(EventClass.SET, call.command().name(), key);
    } else if (existed) {
      call.notify(EventClass.GENERIC, "del", key);
    }
    return Reply.of(members.size());
  }

  private static Reply countIntersection(Call call) {
    long count = call.integer(1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
    if (count > call.size() - 2) {
      throw new RedisException("ERR Number of keys can't be greater than number of args");
    }
    int end = 2 + (int) count;
    long limit = 0;
    for (int i = end; i < call.size(); i += 2) {
      if (!call.option(i).equals("limit") || i + 1 == call.size()) {
        throw RedisException.syntax();
      }
      limit = call.integer(i + 1, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
    }
    return Reply.of(intersection(call.db(), call.keys(2, end))
        .limit(limit == 0 ? Long.MAX_VALUE : limit)
        .count());
  }

  /** Checks the types of all keys. A key that is repeated is used once. */
  private static List<SetValue> sets(Database db, List<Key> keys) {
    return keys.stream().distinct().map(key -> SetValue.of(db, key)).toList();
  }

  private static Stream<Value> members(SetValue set) {
    return set.members().stream().map(Values::normalized);
  }

  private static Stream<Value> intersection(Database db, List<Key> keys) {
    List<SetValue> sets =
        sets(db, keys).stream().sorted(Comparator.comparingInt(SetValue::size)).toList();
    List<SetValue> others = sets.subList(1, sets.size());
    return members(sets.get(0)).filter(member -> {
      byte[] bytes = Values.bytes(member);
      return others.stream().allMatch(other -> other.contains(bytes));
    });
  }

  private static Stream<Value> union(Database db, List<Key> keys) {
    // A client can choose members with equal hash codes, so this is no hash set.
    Set<Value> all = new TreeSet<>();
    DecodedSize held = new DecodedSize();
    sets(db, keys).stream().flatMap(SetAlgebra::members).forEach(member -> {
      if (all.add(member)) {
        held.reserve(member.weight());
      }
    });
    return all.stream();
  }

  /** Visits the smaller side for each set, so the cost is about linear in the total size. */
  private static Stream<Value> difference(Database db, List<Key> keys) {
    Set<Value> rest = new TreeSet<>();
    DecodedSize held = DecodedSize.ofObjects();
    SetValue first = SetValue.of(db, keys.get(0));
    DecodedSize.requireCount(first.size());
    members(first).map(held::hold).forEach(rest::add);
    for (SetValue other : sets(db, keys.subList(1, keys.size()))) {
      if (other.size() < rest.size()) {
        members(other).forEach(rest::remove);
      } else {
        rest.removeIf(member -> other.contains(Values.bytes(member)));
      }
    }
    return rest.stream();
  }
}
