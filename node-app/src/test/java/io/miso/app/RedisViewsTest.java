package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.connection.NodeConnection;
import io.miso.app.redisimport.RedisNode;
import io.miso.app.value.ValueLines;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.CounterAddOrSubtractValueRequest;
import io.miso.grpc.middleware.MapGetKeysRequest;
import io.miso.grpc.middleware.ORMapServiceGrpc;
import io.miso.grpc.middleware.PNCounterServiceGrpc;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK uses the values of Redis clients through views. */
@SuppressWarnings("try") // a watch is only held open
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisViewsTest {
  private static final long FAR_MS = 4_000_000_000_000L;

  enum Binding {
    EMBEDDED,
    REMOTE
  }

  private RedisNode node;
  private int functions;
  private RedisNode.Client redis = words -> "";
  private final List<Miso> opened = new ArrayList<>();

  /** In mode sync, the node also stores the results of a session's writes. */
  @BeforeAll
  void start(@TempDir Path data) {
    node = new RedisNode(
        Map.of("miso.storage.directory", data.toString(), "miso.storage.mode", "sync"));
  }

  @AfterEach
  void disconnect() {
    opened.forEach(Miso::close);
    opened.clear();
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
  }

  /** Connects both clients as a new function. */
  private StatefulObject database(Binding binding) {
    String function = "views-" + functions++;
    redis = node.client(function);
    Miso miso = binding == Binding.EMBEDDED
        ? EmbeddedMiso.of(node.node(), function)
        : Miso.builder()
            .host(node.node().host())
            .port(node.node().port())
            .function(function)
            .connectTimeout(Duration.ofMinutes(1))
            .connect();
    opened.add(miso);
    return miso.statefulObject("db0");
  }

  private void writeEveryType() {
    redis.call("HSET", "hash", "name", "Ada", "visits", "7");
    redis.call("RPUSH", "list", "a", "b");
    redis.call("PFADD", "sketch", "a", "b", "c");
    redis.call("XADD", "stream", "1-1", "f", "v");
    redis.call("SET", "string", "text");
    redis.call("ZADD", "zset", "1.5", "m");
  }

  @ParameterizedTest
  @EnumSource
  void everyType_isListed_andCanBeReadAsItsView(Binding binding) {
    StatefulObject db = database(binding);
    writeEveryType();

    assertThat(db.list())
        .containsExactly(
            new CrdtEntry("hash", "OR_MAP"),
            new CrdtEntry("list", "LIST"),
            new CrdtEntry("sketch", "HYPER_LOG_LOG"),
            new CrdtEntry("stream", "APPEND_LOG"),
            new CrdtEntry("string", "LWW_REGISTER"),
            new CrdtEntry("zset", "SORTED_SET"));
    assertThat(db.getLWWRegister("string").getValue()).contains("text");
    assertThat(db.getLWWRegister("sketch", ElementType.NUMBER).getValue()).contains(3L);
    assertThat(json(db, "list")).isEqualTo("[\"a\",\"b\"]");
    assertThat(json(db, "stream")).isEqualTo("[{\"id\":\"1-1\",\"value\":[\"f\",\"v\"]}]");
    assertThat(db.getORMap("zset").getLWWRegister("m", ElementType.NUMBER).getValue())
        .contains(1.5);
    ORMap<String> hash = db.getORMap("hash");
    assertThat(hash.keys()).containsExactly("name", "visits");
    assertThat(hash.size()).isEqualTo(2);
    assertThat(hash.contains("name")).isTrue();
    assertThat(hash.getValue().getLWWRegister("name", ElementType.STRING)).contains("Ada");
    assertThat(hash.getPNCounter("visits").getValue()).isEqualTo(7);
    assertThat(hash.getLWWRegister("absent").getValue()).isEmpty();
  }

  private static String json(StatefulObject db, String name) {
    return ValueLines.inOne(db.getLWWRegister(name, ElementType.ELEMENT).getValue());
  }

  @ParameterizedTest
  @EnumSource
  void integerString_isACounterWithItsTtl(Binding binding) {
    StatefulObject db = database(binding);
    PNCounter counter = db.getPNCounter("n");
    for (long value : new long[] {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE}) {
      redis.call("SET", "n", value, "PXAT", FAR_MS);

      assertThat(counter.getValue()).isEqualTo(value);
      assertThat(counter.expiresAt()).contains(Instant.ofEpochMilli(FAR_MS));
    }
    assertThatThrownBy(() -> counter.add(1)).isInstanceOf(MisoException.OutOfRange.class);
    redis.call("SET", "n", "007");
    assertThatThrownBy(counter::getValue)
        .isInstanceOf(MisoException.WrongType.class)
        .hasMessageContaining("64-bit integer");
  }

  @ParameterizedTest
  @EnumSource
  void writesWithTheSameMeaning_changeTheRedisValue(Binding binding) {
    StatefulObject db = database(binding);
    writeEveryType();
    ORMap<String> hash = db.getORMap("hash");

    db.getLWWRegister("string").assign("40");
    assertThat(db.getPNCounter("string").add(5)).isEqualTo(45);
    assertThat(db.withTtl(Duration.ofHours(1)).getPNCounter("string").subtract(3))
        .isEqualTo(42);
    assertThat(hash.getPNCounter("visits").add(2)).isEqualTo(9);
    hash.getLWWRegister("city").assign("Oslo");
    hash.remove("name");
    db.getORMap("zset").getLWWRegister("n", ElementType.NUMBER).assign(1L);

    assertThat(redis.call("INCR", "string")).isEqualTo(43L);
    assertThat((Long) redis.call("TTL", "string")).isPositive();
    assertThat(redis.call("HMGET", "hash", "name", "visits", "city"))
        .isEqualTo(List.of("nil", "9", "Oslo"));
    assertThat(redis.call("ZRANGE", "zset", 0, -1)).isEqualTo(List.of("n", "m"));
    assertThat(db.list()).hasSize(6);
  }

  @ParameterizedTest
  @EnumSource
  void otherWrites_areRefusedAsTheWrongType(Binding binding) {
    StatefulObject db = database(binding);
    writeEveryType();
    ORMap<String> hash = db.getORMap("hash");
    List<Runnable> writes = List.of(
        () -> db.getLWWRegister("list").assign("x"),
        () -> db.getLWWRegister("sketch").assign("x"),
        () -> db.getORSet("string").add("x"),
        () -> db.getPNCounter("string").add(1),
        () -> db.getORMap("zset").getLWWRegister("m").assign("x"),
        () -> hash.getPNCounter("name").add(1),
        () -> hash.getORSet("tags").add("x"),
        () -> hash.withTtl(Duration.ofHours(1)).getLWWRegister("name").assign("x"));

    assertThat(writes)
        .allSatisfy(
            write -> assertThatThrownBy(write::run).isInstanceOf(MisoException.WrongType.class));
    assertThat(redis.call("HGETALL", "hash")).isEqualTo(List.of("name", "Ada", "visits", "7"));
  }

  @ParameterizedTest
  @EnumSource
  void batch_changesRedisValuesAtomically(Binding binding) {
    StatefulObject db = database(binding);
    writeEveryType();
    Batch refused = db.batch();
    var unused = refused.getORMap("hash").getPNCounter("visits").addAsync(1);
    var unusedToo = refused.getLWWRegister("list").assignAsync("x");
    assertThatThrownBy(refused::apply).isInstanceOf(MisoException.WrongType.class);

    Batch batch = db.batch();
    var visits = batch.getORMap("hash").getPNCounter("visits").addAsync(1);
    var assigned = batch.getLWWRegister("string").assignAsync("1");
    var sum = batch.getPNCounter("string").addAsync(1);
    batch.apply();

    assertThat(visits.toCompletableFuture().join()).isEqualTo(8);
    assertThat(assigned).isCompleted();
    assertThat(sum.toCompletableFuture().join()).isEqualTo(2);
    assertThat(redis.call("GET", "string")).isEqualTo("2");
  }

  @ParameterizedTest
  @EnumSource
  void expiryAndDeletion_reachEveryType(Binding binding) {
    StatefulObject db = database(binding);
    writeEveryType();

    assertThat(db.expireAt(Instant.ofEpochMilli(FAR_MS))).isEqualTo(6);
    assertThat(db.expiresAt()).contains(Instant.ofEpochMilli(FAR_MS));
    assertThat(redis.call("PEXPIRETIME", "stream")).isEqualTo(FAR_MS);
    assertThat(db.getLWWRegister("list").persist()).isTrue();
    assertThat(redis.call("TTL", "list")).isEqualTo(-1L);
    db.getORMap("zset").remove("m");
    assertThat(db.getORMap("zset").expiresAt()).isEmpty();
    assertThat(db.deleteCrdt("hash")).isTrue();
    assertThat(db.delete()).isEqualTo(4);
    assertThat(redis.call("DBSIZE")).isEqualTo(0L);
  }

  @ParameterizedTest
  @EnumSource
  void listThatExceedsOneValue_isRefusedWithoutEndingTheSession(Binding binding) {
    StatefulObject db = database(binding);
    redis.call("RPUSH", "list", "x".repeat(600_000), "y".repeat(600_000));

    assertThatThrownBy(() -> json(db, "list")).isInstanceOf(MisoException.LimitExceeded.class);
    assertThat(db.list()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void watches_followAKeyThroughItsTypes(Binding binding) {
    StatefulObject db = database(binding);
    Map<String, String> all = new ConcurrentHashMap<>();
    AtomicReference<Optional<String>> text = new AtomicReference<>(Optional.empty());
    AtomicReference<Long> count = new AtomicReference<>(0L);
    try (var object = db.watch(change -> all.put(
            change.crdt().name(), change.isDeleted() ? "deleted" : change.crdt().type()));
        var register = db.getLWWRegister("k").watch(text::set);
        var counter = db.getPNCounter("n").watch(count::set)) {
      writeEveryType();
      redis.call("INCRBY", "n", 5);
      MisoProcess.await("every type", () -> all.size() == 7 && Long.valueOf(5).equals(count.get()));
      redis.call("DEL", "zset");
      redis.call("SET", "k", "first");
      redis.call("RENAME", "string", "list");
      redis.call("SET", "k", "last");

      MisoProcess.await(
          "the last values",
          () -> Optional.of("last").equals(text.get())
              && "deleted".equals(all.get("zset"))
              && "deleted".equals(all.get("string"))
              && "LWW_REGISTER".equals(all.get("list")));
    }
  }

  @ParameterizedTest
  @EnumSource
  void largeHash_isScannedInPagesAndWatchedByDifferences(Binding binding) {
    StatefulObject db = database(binding);
    List<Object> words = new ArrayList<>(List.of("HSET", "big"));
    IntStream.range(10_000, 16_000).forEach(i -> words.addAll(List.of("a-long-field-" + i, i)));
    redis.call(words.toArray());
    ORMap<String> big = db.getORMap("big");
    AtomicReference<MapValue<String>> seen = new AtomicReference<>(big.getValue());

    assertThat(big.scanKeys().stream().toList()).hasSize(6_000).isSorted();
    try (var watch = big.watch(seen::set)) {
      redis.call("HSET", "big", "new", "1");
      MisoProcess.await("the new field", () -> keys(seen) == 6_001);
      redis.call("HDEL", "big", "a-long-field-10000", "new");
      MisoProcess.await("the removals", () -> keys(seen) == 5_999);
      redis.call("ZADD", "small", 1, "m");
      redis.call("RENAME", "small", "big");
      MisoProcess.await("the sorted set in its place", () -> keys(seen) == 1);
    }
  }

  @Test
  void grpcServices_countOnAString_andRefuseAHashAsAMapOfNames() {
    StatefulObject db = database(Binding.EMBEDDED);
    redis.call("SET", "n", 40);
    redis.call("HSET", "hash", "f", "v");
    var function =
        ServerlessFunctionBaseInformation.newBuilder().setServerlessFunctionName(db.function());
    var crdt = StatefulObjectBaseInformation.newBuilder().setStatefulObjectId(db.id());
    var add = CounterAddOrSubtractValueRequest.newBuilder()
        .setFunctionBase(function)
        .setStatefulObjectBase(crdt.setCrdtName("n"))
        .setValue(2)
        .build();
    var keys = MapGetKeysRequest.newBuilder()
        .setFunctionBase(function)
        .setStatefulObjectBase(crdt.setCrdtName("hash"))
        .build();

    try (NodeConnection grpc =
        new NodeConnection(new Address(node.node().host(), node.node().port()))) {
      long sum =
          grpc.ask(PNCounterServiceGrpc::newBlockingStub, stub -> stub.add(add).getValue());
      assertThat(sum).isEqualTo(42);
      assertThatThrownBy(() -> grpc.ask(ORMapServiceGrpc::newBlockingStub, stub -> stub.keys(keys)))
          .hasMessageContainingAll("FAILED_PRECONDITION", "CountingMap");
    }
  }

  private static int keys(AtomicReference<MapValue<String>> seen) {
    return Objects.requireNonNull(seen.get()).keys().size();
  }
}
