package io.miso.redis.sets;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.Sampling;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The commands for the members of a set, and the registration of all set commands. */
public final class SetCommands {

  private static final String REMOVES =
      "Removes the additions that this node has seen. A concurrent addition survives.";

  private SetCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group group = table.group("set");
    group.read(
        "scard",
        2,
        FIRST,
        call -> Reply.of(set(call).size()),
        "Returns the number of members.",
        FAST);
    group.read(
        "sismember",
        3,
        FIRST,
        call -> Reply.of(set(call).contains(call.arg(2))),
        "Checks whether a set has a member.",
        FAST);
    group.read("smismember", -3, FIRST, SetCommands::containsEach, "Checks several members.", FAST);
    group.read("smembers", 2, FIRST, call -> reply(set(call).members()), "Returns all members.");
    group.read("srandmember", -2, FIRST, SetCommands::random, "Returns random members.");
    group.read("sscan", -3, FIRST, SetCommands::scan, "Returns one page of the members.");
    group.write(
        "sadd",
        -3,
        FIRST,
        SetCommands::add,
        "Adds members.",
        "Concurrent additions unite. An addition wins over a concurrent removal, even if the member existed.",
        DENYOOM,
        FAST,
        BLIND);
    group.write("srem", -3, FIRST, SetCommands::remove, "Removes members.", REMOVES, FAST);
    group.write(
        "spop",
        -2,
        FIRST,
        SetCommands::pop,
        "Removes and returns random members.",
        "Two nodes can return the same member. " + REMOVES,
        FAST);
    group.write(
        "smove",
        4,
        KeySpec.FIRST_TWO,
        SetCommands::move,
        "Moves a member to another set.",
        "Acts as SREM and SADD. Concurrent moves put the member into all their destinations.",
        FAST);
    SetAlgebra.register(group);
  }

  private static SetValue set(Call call) {
    return SetValue.of(call.db(), call.key(1));
  }

  static Reply reply(List<Value> members) {
    return new Reply.Members(ComputedList.of(members, Values::reply));
  }

  private static Reply containsEach(Call call) {
    SetValue set = set(call);
    return new Reply.Array(IntStream.range(2, call.size())
        .mapToObj(index -> Reply.of(set.contains(call.arg(index))))
        .toList());
  }

  private static Reply random(Call call) {
    requireAtMostCount(call);
    long count = call.size() == 2 ? 1 : Sampling.count(call);
    SetValue set = set(call);
    IntFunction<Value> positions = set.positions();
    List<Reply> chosen =
        Sampling.sample(count, set.size(), index -> Values.reply(positions.apply(index)));
    if (call.size() == 2) {
      return chosen.isEmpty() ? Reply.NULL : chosen.get(0);
    }
    return new Reply.Array(chosen);
  }

  private static void requireAtMostCount(Call call) {
    if (call.size() > 3) {
      throw RedisException.syntax();
    }
  }

  private static Reply scan(Call call) {
    return ScanOptions.scan(
        call,
        RedisType.SET,
        options -> options.reply(set(call).scan(options), member -> member, null));
  }

  private static Reply add(Call call) {
    SetValue set = set(call);
    int added = 0;
    for (int i = 2; i < call.size(); i++) {
      added += set.add(call.arg(i)) ? 1 : 0;
    }
    if (added > 0) {
      call.notify(EventClass.SET, "sadd", call.key(1));
    }
    return Reply.of(added);
  }

  private static Reply remove(Call call) {
    SetValue set = set(call);
    int removed = 0;
    for (int i = 2; i < call.size(); i++) {
      removed += set.remove(call.arg(i)) ? 1 : 0;
    }
    if (removed > 0) {
      notifyRemoval(call, "srem");
    }
    return Reply.of(removed);
  }

  private static Reply pop(Call call) {
    requireAtMostCount(call);
    long count = call.size() == 2
        ? 1
        : call.integer(2, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
    SetValue set = set(call);
    List<Value> chosen = count >= set.size()
        ? DecodedSize.copyOf(set.members(), Value::weight)
        : Sampling.sample(count, set.size(), set.positions());
    chosen.forEach(set::removeStored);
    if (!chosen.isEmpty()) {
      notifyRemoval(call, "spop");
    }
    return call.size() == 2 ? Values.reply(chosen.isEmpty() ? null : chosen.get(0)) : reply(chosen);
  }

  private static Reply move(Call call) {
    if (!call.db().exists(call.key(1))) {
      return Reply.ZERO;
    }
    SetValue source = set(call);
    Key key = call.key(2);
    SetValue destination = SetValue.of(call.db(), key);
    byte[] member = call.arg(3);
    if (key.equals(call.key(1)) || !source.contains(member)) {
      return Reply.of(source.contains(member));
    }
    call.db().requireValid(key);
    source.remove(member);
    notifyRemoval(call, "srem");
    if (destination.add(member)) {
      call.notify(EventClass.SET, "sadd", key);
    }
    return Reply.ONE;
  }

  private static void notifyRemoval(Call call, String event) {
    call.notify(EventClass.SET, event, call.key(1));
    if (!call.db().exists(call.key(1))) {
      call.notify(EventClass.GENERIC, "del", call.key(1));
    }
  }
}
