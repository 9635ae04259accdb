package io.miso.redis.keys;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.ElementList;
import io.miso.crdt.PagedState;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.hashes.HashValue;
import io.miso.redis.hll.HyperLogLogCommands;
import io.miso.redis.hll.SketchFormat;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.rdb.RdbValue;
import io.miso.redis.rdb.StreamValue;
import io.miso.redis.rdb.ValueVisitor;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.sets.SetValue;
import io.miso.redis.stream.StreamDumps;
import io.miso.redis.strings.Strings;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands {@code DUMP} and {@code RESTORE}. */
final class Dumps {

  private static final int MAX_FREQUENCY = 255;

  /** The items, the writer's growing buffer and the sealed payload. */
  private static final int DUMP_COPIES = 4;

  private Dumps() {}

  static void register(CommandTable.Group group) {
    group.read(
        "dump",
        2,
        KeySpec.FIRST,
        Dumps::dump,
        "Serializes a value in a form that Redis can restore.");
    group.write(
        "restore",
        -4,
        KeySpec.FIRST,
        Dumps::restore,
        "Creates a key from a value that MISO, Redis or Valkey has serialized.",
        "Deletes and assigns the key, like COPY.",
        Flag.DENYOOM);
  }

  private static Reply dump(Call call) {
    Database db = call.db();
    Key key = call.key(1);
    Crdt<?> state = db.find(key);
    if (state == null) {
      return Reply.NULL;
    }
    PagedState.requireDecodable(state);
    WorkingMemory memory = call.workingMemory();
    return Reply.bulk(
        read(db, key, state, bytes -> memory.reserve(DUMP_COPIES, bytes)).encode());
  }

  /** @param reserve receives the size of each string before it is copied */
  private static RdbValue read(Database db, Key key, Crdt<?> state, LongConsumer reserve) {
    RedisType type = RedisType.of(state.type());
    return switch (type) {
      case STRING -> value(type, Stream.ofNullable(Strings.valueOrNull(state)), reserve);
      case LIST -> value(type, ((ElementList) state).elements().stream(), reserve);
      case SET -> value(type, SetValue.of(db, key).members().stream(), reserve);
      case HASH -> hash(Snapshot.completeHash(db, key), reserve);
      case ZSET -> value(type, scoredMembers((ScoredSet) state), reserve);
      case STREAM -> new RdbValue(StreamDumps.read((AppendLog) state, reserve));
    };
  }

  private static RdbValue hash(HashValue hash, LongConsumer reserve) {
    List<CountingMap.Entry> entries = hash.entries();
    Stream<Value> fields = entries.stream().flatMap(entry -> Stream.of(entry.key(), entry.value()));
    List<Long> expiriesMs =
        entries.stream().map(entry -> hash.expiryMs(Values.bytes(entry.key()))).toList();
    return value(RedisType.HASH, fields, reserve).withFieldExpiries(expiriesMs);
  }

  private static Stream<Value> scoredMembers(ScoredSet set) {
    return set.members().stream()
        .flatMap(each -> Stream.of(each.member(), Value.of(Numbers.format(each.score()))));
  }

  private static RdbValue value(RedisType type, Stream<Value> values, LongConsumer reserve) {
    List<Value> items = values.toList();
    items.forEach(item -> reserve.accept(item.weight()));
    return new RdbValue(type, items.stream().map(Values::bytes).toList());
  }

  private static Reply restore(Call call) {
    Set<String> options = options(call);
    Database db = call.db();
    Key key = call.key(1);
    if (!options.contains("replace") && db.exists(key)) {
      throw new RedisException("BUSYKEY Target key name already exists.");
    }
    long ttl = call.integer(2);
    if (ttl < 0) {
      throw new RedisException("ERR Invalid TTL value, must be >= 0");
    }
    WorkingMemory memory = call.workingMemory();
    RdbValue value = RdbValue.decode(call.arg(3), bytes -> memory.reserve(1, bytes));
    StreamValue stream = value.stream();
    if (stream != null) {
      StreamDumps.requireWithinLimits(stream);
    }
    int size = stream == null ? value.items().size() : stream.entries().size();
    long expiryMs =
        ttl == 0 ? Database.NEVER : ExpiryTimes.of(call, ttl, true, options.contains("absttl"));
    if (expiryMs > db.nowMs()) {
      new Snapshot(size, expiryMs, (to, at) -> write(to, at, value)).writeTo(db, key);
      call.notify(EventClass.GENERIC, "restore", key);
    } else if (db.delete(key)) {
      call.notify(EventClass.GENERIC, "del", key);
    }
    return Reply.OK;
  }

  /** Returns the names of the options. The access statistics are validated, and have no effect. */
  private static Set<String> options(Call call) {
    Set<String> options = new HashSet<>();
    for (int i = 4; i < call.size(); i++) {
      String option = call.option(i);
      boolean hasValue = i + 1 < call.size();
      if (option.equals("idletime") && hasValue && !options.contains("freq")) {
        if (call.integer(++i) < 0) {
          throw new RedisException("ERR Invalid IDLETIME value, must be >= 0");
        }
      } else if (option.equals("freq") && hasValue && !options.contains("idletime")) {
        long frequency = call.integer(++i);
        if (frequency < 0 || frequency > MAX_FREQUENCY) {
          throw new RedisException("ERR Invalid FREQ value, must be >= 0 and <= " + MAX_FREQUENCY);
        }
      } else if (!option.equals("replace") && !option.equals("absttl")) {
        throw RedisException.syntax();
      }
      options.add(option);
    }
    return options;
  }

  private static void write(Database db, Key key, RdbValue value) {
    List<Value> items = value.items().stream().map(Values::of).toList();
    switch (value.type()) {
      case STRING -> {
        if (SketchFormat.isSketch(value.items().get(0))) {
          HyperLogLogCommands.restore(db, key, value.items().get(0));
        } else {
          Strings.create(db, key, items.get(0));
        }
      }
      case LIST -> Snapshot.writeList(db, key, items);
      case SET -> SetValue.create(db, key, items);
      case HASH -> writeHash(db, key, value);
      case ZSET ->
        Snapshot.writeSortedSet(
            db,
            key,
            pairs(
                items,
                (member, score) ->
                    new ScoredSet.Scored(member, Numbers.parseDouble(Values.bytes(score)))));
      case STREAM -> StreamDumps.write(db, key, Objects.requireNonNull(value.stream()));
    }
  }

  private static void writeHash(Database db, Key key, RdbValue value) {
    HashValue hash = HashValue.of(db, key);
    value.visit(new ValueVisitor() {
      @Override
      public void field(byte[] name, byte[] content, long expiryMs) {
        hash.put(name, Values.of(content), expiryMs, db.nowMs());
      }
    });
  }

  private static <T> List<T> pairs(List<Value> items, BiFunction<Value, Value, T> pair) {
    return IntStream.range(0, items.size() / 2)
        .mapToObj(index -> pair.apply(items.get(2 * index), items.get(2 * index + 1)))
        .toList();
  }
}
