package io.miso.redis.strings;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Increments;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Scalars;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import org.jspecify.annotations.Nullable;

/** The commands that add to a number in a string. */
final class Counters {

  private static final String MERGE =
      "Concurrent increments add up. The reply counts only those that this node has seen, so it is not unique across nodes.";

  private Counters() {}

  static void register(CommandTable.Group group) {
    add(group, "incr", 2, call -> increment(call, 1), "Adds 1 to an integer.");
    add(group, "decr", 2, call -> increment(call, -1), "Subtracts 1 from an integer.");
    add(group, "incrby", 3, call -> increment(call, call.integer(2)), "Adds to an integer.");
    add(group, "decrby", 3, Counters::decrementBy, "Subtracts from an integer.");
    add(group, "incrbyfloat", 3, Counters::incrementFloat, "Adds to a floating-point number.");
  }

  private static void add(
      CommandTable.Group group, String name, int arity, Command.Handler handler, String summary) {
    group.write(name, arity, KeySpec.FIRST, handler, summary, MERGE, DENYOOM, FAST, BLIND);
  }

  private static Reply decrementBy(Call call) {
    long amount = call.integer(2);
    if (amount == Long.MIN_VALUE) {
      throw new RedisException("ERR decrement would overflow");
    }
    return increment(call, -amount);
  }

  private static Reply increment(Call call, long amount) {
    Database db = call.db();
    Key key = call.key(1);
    Crdt<?> current = db.find(key);
    long sum = Increments.add(Strings.valueOf(current), amount, RedisException::notInteger);
    if (current == null || takesContributions(current)) {
      contribute(db, key, current, Value.of(amount));
    } else {
      Scalars.additions(current.type(), amount)
          .forEach(update -> db.update(key, current.type(), update));
    }
    call.notify(EventClass.STRING, "incrby", key);
    return Reply.of(sum);
  }

  private static Reply incrementFloat(Call call) {
    Database db = call.db();
    Key key = call.key(1);
    Crdt<?> current = db.find(key);
    Increments.FloatSum sum =
        Increments.addFloat(Strings.valueOf(current), call.arg(2), RedisException::notFloat);
    if (current != null && !takesContributions(current)) {
      throw RedisException.wrongType();
    }
    if (sum.amount() == null) {
      Strings.modify(db, key, current, Values.bytes(sum.result()));
    } else {
      contribute(db, key, current, sum.amount());
    }
    call.notify(EventClass.STRING, "incrbyfloat", key);
    return Values.reply(sum.result());
  }

  private static boolean takesContributions(Crdt<?> current) {
    return current instanceof CountingRegister || current instanceof LWWRegister;
  }

  /** Turns an LWWRegister into a string, whose view still serves the SDKs. Nodes that do so concurrently count its value once. */
  private static CountingRegister asString(Database db, Key key, @Nullable Crdt<?> current) {
    if (current instanceof LWWRegister register) {
      db.delete(key);
      Strings.create(db, key, Values.normalized(register.value().orElseThrow()));
      db.keepExpiry(key, register.endMs());
      return db.get(key, CountingRegister.empty());
    }
    return current == null ? CountingRegister.empty() : (CountingRegister) current;
  }

  private static void contribute(Database db, Key key, @Nullable Crdt<?> current, Value amount) {
    db.editCurrent(
        key, asString(db, key, current), (state, writer) -> state.increment(writer, amount));
  }
}
