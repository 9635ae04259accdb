package io.miso.redis.keys;

import io.miso.crdt.Crdt;
import io.miso.crdt.ElementList;
import io.miso.crdt.ORMap;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.hashes.HashValue;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import io.miso.redis.sets.SetValue;
import io.miso.redis.strings.Strings;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The subcommands of {@code OBJECT}. MISO has none of Redis's encodings, so it reports the one that Redis would choose by default. */
final class ObjectCommands {

  private static final KeySpec KEY = KeySpec.range(2, 2, 1);
  private static final int MAX_EMBEDDED_BYTES = 44;
  private static final int MAX_COMPACT_BYTES = 64;
  private static final int MAX_COMPACT_HASH = 512;

  private ObjectCommands() {}

  static void register(CommandTable.Group group) {
    add(
        group,
        "encoding",
        (call, state) -> Reply.text(encoding(call, state)),
        "Returns the encoding that Redis would use for the value.");
    add(group, "refcount", (call, state) -> Reply.ONE, "Returns 1, because keys share no values.");
    add(
        group,
        "idletime",
        (call, state) -> Reply.ZERO,
        "Returns 0, because access times are not tracked.");
    add(
        group,
        "hidden",
        (call, state) -> Reply.of(
            state instanceof ORMap ? HashValue.of(call.db(), call.key(2)).hiddenSize() : 0),
        "Returns the number of keys in an SDK's map that its hash does not show. This is an extension of MISO.");
    add(
        group,
        "freq",
        (call, state) -> new Reply.Failure(
            "ERR An LFU maxmemory policy is not selected, access frequency not tracked."),
        "Fails, because access frequencies are not tracked.");
  }

  private static void add(
      CommandTable.Group group,
      String name,
      BiFunction<Call, Crdt<?>, Reply> property,
      String summary) {
    Command.Handler handler = call -> {
      Crdt<?> state = call.db().find(call.key(2));
      return state == null ? Reply.NULL : property.apply(call, state);
    };
    group.read("object|" + name, 3, KEY, handler, summary);
  }

  private static String encoding(Call call, Crdt<?> state) {
    return switch (RedisType.of(state.type())) {
      case STRING ->
        stringEncoding(Values.bytes(Objects.requireNonNull(Strings.valueOrNull(state))));
      case HASH -> hashEncoding(HashValue.of(call.db(), call.key(2)));
      case SET -> setEncoding(SetValue.of(call.db(), call.key(2)));
      case LIST ->
        ((ElementList) state).size() <= ScanOptions.SMALL_SIZE ? "listpack" : "quicklist";
      case ZSET -> sortedSetEncoding((ScoredSet) state);
      case STREAM -> "stream";
    };
  }

  private static String stringEncoding(byte[] bytes) {
    if (Numbers.parseLong(bytes).isPresent()) {
      return "int";
    }
    return bytes.length <= MAX_EMBEDDED_BYTES ? "embstr" : "raw";
  }

  private static String hashEncoding(HashValue hash) {
    return hash.size() <= MAX_COMPACT_HASH
            && areShort(
                hash.entries().stream().flatMap(entry -> Stream.of(entry.key(), entry.value())))
        ? "listpack"
        : "hashtable";
  }

  private static String setEncoding(SetValue set) {
    if (set.isSmallIntegerSet()) {
      return "intset";
    }
    return set.size() <= ScanOptions.SMALL_SIZE && areShort(set.members().stream())
        ? "listpack"
        : "hashtable";
  }

  private static String sortedSetEncoding(ScoredSet set) {
    return set.size() <= ScanOptions.SMALL_SIZE
            && areShort(set.members().stream().map(ScoredSet.Scored::member))
        ? "listpack"
        : "skiplist";
  }

  private static boolean areShort(Stream<Value> values) {
    return values.allMatch(value -> Values.bytes(value).length <= MAX_COMPACT_BYTES);
  }
}
