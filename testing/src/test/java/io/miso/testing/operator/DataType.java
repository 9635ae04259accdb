package io.miso.testing.operator;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.Field;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import io.miso.redis.keyspace.Values;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The types of the workload. The writes to a key are numbered, and a value shows which writes it contains: write n stores the element {@code wn.},
 * or adds 1 to digit n of a hexadecimal counter.
 */
enum DataType {
  STRING(CrdtType.COUNTING_REGISTER, "SET %s %s", ""),
  COUNTER(CrdtType.COUNTING_REGISTER, "INCRBY %s %s", ""),
  HASH(CrdtType.COUNTING_MAP, "HSET %s %s value", "HDEL %s %s"),
  SET(CrdtType.OR_SET, "SADD %s %s", "SREM %s %s"),
  LIST(CrdtType.LIST, "RPUSH %s %s", "LREM %s 0 %s"),
  SORTED_SET(CrdtType.SORTED_SET, "ZADD %s 1 %s", "ZREM %s %s"),
  STREAM(CrdtType.LOG, "XADD %s * field %s", ""),
  SDK_COUNTER(CrdtType.PNCOUNTER, "", ""),
  SDK_SET(CrdtType.OR_SET, "", ""),
  SDK_REGISTER(CrdtType.MV_REGISTER, "", ""),
  SDK_MAP(CrdtType.OR_MAP, "", "");

  /** The digits of a positive counter. */
  static final int MAX_WRITES = 15;

  private static final int DIGIT_BITS = 4;
  private static final Pattern ELEMENT = Pattern.compile("w(\\d+)\\.");

  final CrdtType crdt;
  private final String writeCommand;
  private final String removeCommand;

  DataType(CrdtType crdt, String writeCommand, String removeCommand) {
    this.crdt = crdt;
    this.writeCommand = writeCommand;
    this.removeCommand = removeCommand;
  }

  boolean isRedis() {
    return !writeCommand.isEmpty();
  }

  boolean overwrites() {
    return this == STRING || this == SDK_REGISTER;
  }

  boolean hasRemoveCommand() {
    return !removeCommand.isEmpty();
  }

  String writeCommand(String key, int write) {
    return writeCommand.formatted(
        key, this == COUNTER ? Long.toString(amount(write)) : element(write));
  }

  String removeCommand(String key, int write) {
    return removeCommand.formatted(key, element(write));
  }

  Update update(int write) {
    Value element = Value.of(element(write));
    return switch (this) {
      case SDK_COUNTER -> new Update.CounterAdd(amount(write));
      case SDK_SET -> new Update.SetAdd(element);
      case SDK_REGISTER -> new Update.RegisterAssign(element);
      case SDK_MAP ->
        new Update.MapUpdate(new Field(element, CrdtType.PNCOUNTER), new Update.CounterAdd(1));
      default -> throw new IllegalStateException(this + " is a Redis type");
    };
  }

  /** Returns the writes in a state, each as often as it was applied. Lists and streams keep their order. */
  List<Integer> writesIn(Crdt<?> state) {
    if (!state.isLive()) {
      return List.of();
    }
    Stream<Integer> writes = switch (this) {
      case STRING -> Stream.ofNullable(((CountingRegister) state).value()).map(DataType::write);
      case COUNTER ->
        Stream.ofNullable(((CountingRegister) state).value())
            .flatMap(sum -> increments(Long.parseLong(text(sum))));
      case HASH -> ((CountingMap) state).entries().stream().map(entry -> write(entry.key()));
      case SET, SDK_SET -> ((ORSet) state).elements().stream().map(DataType::write);
      case LIST -> ((ElementList) state).elements().stream().map(DataType::write);
      case SORTED_SET -> ((ScoredSet) state).members().stream().map(each -> write(each.member()));
      case STREAM -> ((AppendLog) state).entries().stream().map(entry -> write(entry.payload()));
      case SDK_COUNTER -> increments(((PNCounter) state).value());
      case SDK_REGISTER -> ((MVRegister) state).values().stream().map(DataType::write);
      case SDK_MAP -> fields((ORMap) state);
    };
    return (this == LIST || this == STREAM ? writes : writes.sorted()).toList();
  }

  private static Stream<Integer> fields(ORMap map) {
    return map.keys().stream()
        .flatMap(key -> Stream.generate(() -> write(key))
            .limit(map.get(key, PNCounter.empty()).value()));
  }

  private static Stream<Integer> increments(long sum) {
    return IntStream.rangeClosed(0, MAX_WRITES)
        .boxed()
        .flatMap(write ->
            Stream.generate(() -> write).limit((sum >>> (DIGIT_BITS * write)) % amount(1)));
  }

  private static long amount(int write) {
    return 1L << (DIGIT_BITS * write);
  }

  private static String element(int write) {
    return "w" + write + ".";
  }

  private static int write(Value element) {
    Matcher matcher = ELEMENT.matcher(text(element));
    if (!matcher.find()) {
      throw new AssertionError("no client wrote " + element);
    }
    return Integer.parseInt(matcher.group(1));
  }

  private static String text(Value value) {
    return new String(Values.bytes(value), StandardCharsets.ISO_8859_1);
  }
}
