package io.miso.redis.hll;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Scalars;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The HyperLogLog commands. They also accept a string in the {@link SketchFormat}, which a write turns into a {@link HyperLogLog}. */
public final class HyperLogLogCommands {

  private static final HyperLogLog EMPTY = HyperLogLog.empty();

  private HyperLogLogCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group sketches = table.group("hyperloglog");
    sketches.write(
        "pfadd",
        -2,
        KeySpec.FIRST,
        HyperLogLogCommands::add,
        "Adds elements to a HyperLogLog.",
        "Additions unite. An addition that changed the sketch on its node survives a concurrent `DEL`.",
        Flag.DENYOOM,
        Flag.FAST);
    sketches.read(
        "pfcount",
        -2,
        KeySpec.ALL,
        HyperLogLogCommands::count,
        "Estimates the number of distinct elements in one or more HyperLogLogs.");
    sketches.write(
        "pfmerge",
        -2,
        KeySpec.ALL,
        HyperLogLogCommands::merge,
        "Adds the elements of HyperLogLogs to another one.",
        "Reads this node's replicas, and then merges like `PFADD`.",
        Flag.DENYOOM);
  }

  /** Writes a copy of a sketch under a key that does not exist. */
  public static void copy(Database to, Key key, HyperLogLog sketch) {
    raise(to, key, sketch.registers());
  }

  /** Writes a string that {@linkplain SketchFormat#isSketch is a sketch} under a key that does not exist. */
  public static void restore(Database to, Key key, byte[] text) {
    raise(to, key, SketchFormat.parse(text));
  }

  private static Reply add(Call call) {
    Database db = call.db();
    Key key = call.key(1);
    Crdt<?> state = db.find(key);
    HyperLogLog sketch =
        state instanceof HyperLogLog existing ? existing : raise(db, key, registers(state));
    List<byte[]> elements = Arrays.asList(call.args()).subList(2, call.size());
    boolean raises = !elements.stream().allMatch(sketch::covers);
    if (raises) {
      db.editCurrent(key, sketch, (current, writer) -> current.add(writer, elements));
    }
    boolean changed = raises || state == null;
    if (changed) {
      call.notify(EventClass.STRING, "pfadd", key);
    }
    return Reply.of(changed);
  }

  private static Reply count(Call call) {
    return Reply.of(
        call.size() == 2 && call.db().find(call.key(1)) instanceof HyperLogLog sketch
            ? sketch.count()
            : HyperLogLog.estimate(union(call)));
  }

  private static Reply merge(Call call) {
    raise(call.db(), call.key(1), union(call));
    call.notify(EventClass.STRING, "pfadd", call.key(1));
    return Reply.OK;
  }

  /** Returns the maximum of each register over all keys of a command. */
  private static byte[] union(Call call) {
    byte[] union = new byte[HyperLogLog.REGISTERS];
    call.keys(1, call.size()).stream().distinct().filter(call.db()::exists).forEach(key -> {
      byte[] registers = registers(call.db().find(key));
      for (int i = 0; i < union.length; i++) {
        union[i] = (byte) Math.max(union[i], registers[i]);
      }
    });
    return union;
  }

  private static byte[] registers(@Nullable Crdt<?> state) {
    if (state == null) {
      return new byte[HyperLogLog.REGISTERS];
    }
    if (state instanceof HyperLogLog sketch) {
      return sketch.registers();
    }
    Value text =
        state instanceof CountingRegister register ? register.value() : Scalars.valueOf(state);
    if (text == null) {
      throw RedisException.wrongType();
    }
    return SketchFormat.parse(Values.bytes(text));
  }

  /** Raises the registers of a key's sketch. A string is replaced, so the registers must include its own. The key keeps its TTL. */
  private static HyperLogLog raise(Database db, Key key, byte[] registers) {
    long expiryMs = db.expiryTime(key);
    boolean replacesString = !(db.find(key) instanceof HyperLogLog) && db.delete(key);
    HyperLogLog sketch = db.edit(key, EMPTY, (current, writer) -> current.merge(writer, registers));
    if (replacesString) {
      db.keepExpiry(key, expiryMs);
    }
    return sketch;
  }
}
