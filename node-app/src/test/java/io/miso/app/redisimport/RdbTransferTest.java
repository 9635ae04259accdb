package io.miso.app.redisimport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.connection.NodeConnection;
import io.miso.app.export.ImportSource;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.rdb.Dialect;
import io.miso.redis.rdb.FileVisitor;
import io.miso.redis.rdb.RdbFileReader;
import io.miso.redis.rdb.RdbFileWriter;
import io.miso.redis.rdb.RdbWriter;
import io.miso.redis.rdb.Spool;
import io.miso.redis.rdb.ValueVisitor;
import io.miso.surroundings.Address;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Moves data between the functions of one node through RDB files. Each test has its own functions. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RdbTransferTest {
  private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
  private final ProgressLine progress =
      new ProgressLine(new PrintStream(notes, true, UTF_8), false);
  private RedisNode node;
  private NodeConnection connection;

  @BeforeAll
  void start() {
    node = new RedisNode(Map.of());
    connection = new NodeConnection(new Address("127.0.0.1", node.node().port()));
  }

  @AfterAll
  void stop() throws IOException {
    connection.close();
    node.close();
  }

  private byte[] export(String function, boolean isComplete) throws IOException {
    return export(function, Dialect.PORTABLE, isComplete);
  }

  private byte[] export(String function, Dialect dialect, boolean isComplete) throws IOException {
    notes.reset();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (RdbExport export = new RdbExport(NodePort.REPORTED, connection, function, progress)) {
      assertThat(export.writeTo(file, dialect).isComplete()).as("%s", notes).isEqualTo(isComplete);
    }
    return file.toByteArray();
  }

  private RedisImport.Result load(byte[] file, String function) {
    notes.reset();
    try (ImportSource source = ImportSource.of(null, new ByteArrayInputStream(file))) {
      assertThat(RdbImport.recognizes(source)).isTrue();
      return new RdbImport(source, progress).run(NodePort.REPORTED, connection, function);
    }
  }

  private static Object call(RedisNode.Client client, String command) {
    Object reply = client.call((Object[]) command.split(" ", -1));
    assertThat(reply.toString()).as(command).doesNotStartWith("-");
    return reply;
  }

  private static void run(RedisNode.Client client, String... commands) {
    Stream.of(commands).forEach(command -> call(client, command));
  }

  private static void addString(RdbFileWriter file, int database, String key, long expiryMs) {
    RdbWriter value = RdbWriter.of(RedisType.STRING, Dialect.PORTABLE, Spool::inMemory);
    value.element(List.of(new byte[] {'v'}));
    file.key(database, key.getBytes(UTF_8), expiryMs, value);
  }

  @Test
  void everyType_survivesARoundTrip_andASecondImportDuplicatesNothing() throws IOException {
    RedisNode.Client from = node.client("from");
    from.call(
        "FUNCTION", "LOAD", "#!lua name=a\nredis.register_function('f', function() return 7 end)");
    from.call(Stream.concat(
            Stream.of("RPUSH", "l"), IntStream.range(0, 3000).mapToObj("%0100d"::formatted))
        .toArray());
    run(
        from,
        "SET s v PXAT 4000000000000",
        "HSET h f v",
        "SADD set m",
        "ZADD z -inf a 1.5 b",
        "PFADD p a b");
    run(from, "XADD x 1-1 a 1", "XADD x 2-1 b 2", "XADD x 3-1 a 3", "XGROUP CREATE x g 0");
    run(
        from,
        "XREADGROUP GROUP g c COUNT 2 STREAMS x >",
        "XDEL x 1-1",
        "XGROUP CREATE empty g $ MKSTREAM");
    run(from, "SELECT 15", "SET last v", "SELECT 0");
    byte[] file = export("from", true);

    load(file, "to");
    assertThat(load(file, "to")).isEqualTo(new RedisImport.Result(9, 0, 0));

    RedisNode.Client to = node.client("to");
    Stream.of(
            "GET s",
            "PEXPIRETIME s",
            "HGETALL h",
            "SMEMBERS set",
            "ZRANGE z 0 -1 WITHSCORES",
            "PFCOUNT p",
            "LRANGE l 0 -1",
            "XINFO STREAM x",
            "XINFO GROUPS x",
            "XPENDING x g",
            "XINFO GROUPS empty",
            "FCALL f 0",
            "SELECT 15",
            "GET last")
        .forEach(query -> assertThat(call(to, query)).as(query).isEqualTo(call(from, query)));
  }

  @Test
  void hashWithFewLargeFields_isExported() throws IOException {
    RedisNode.Client from = node.client("wide");
    IntStream.range(0, 20).forEach(i -> from.call("HSET", "h", "f" + i, "v".repeat(1 << 20)));

    assertThat(export("wide", true)).hasSizeGreaterThan(20 << 20);
  }

  @Test
  void nestedValuesOfAnSdksMap_areNamed() throws IOException {
    CrdtKey map = new CrdtKey(ObjectKey.database("nested", 0), "m", CrdtType.OR_MAP);
    Update add = new Update.MapUpdate(
        new Field(Value.of("tags"), CrdtType.OR_SET), new Update.SetAdd(Value.of(1)));
    assertThat(node.node().operations().update(map, add).toCompletableFuture().join())
        .isInstanceOf(Outcome.Done.class);

    export("nested", false);

    assertThat(notes.toString(UTF_8)).contains("'m'", "nested sets and maps");
  }

  @Test
  void ttlsOfFields_surviveARoundTripInEitherDialect_andAreNamedOtherwise() throws IOException {
    RedisNode.Client from = node.client("timed");
    run(from, "HSET h a 1 b 2 c 3", "HPEXPIREAT h 4000000000000 FIELDS 1 b", "HSET plain a 1");

    for (Dialect dialect : List.of(Dialect.REDIS, Dialect.VALKEY)) {
      load(export("timed", dialect, true), "timed-copy");
      RedisNode.Client to = node.client("timed-copy");
      Stream.of("HGETALL h", "HPEXPIRETIME h FIELDS 3 a b c", "HGETALL plain")
          .forEach(query -> assertThat(call(to, query)).as(query).isEqualTo(call(from, query)));
    }
    export("timed", false);
    assertThat(notes.toString(UTF_8)).contains("'h'", "lack their TTLs").doesNotContain("plain");
  }

  @Test
  void truncatedFile_changesNothing() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbFileWriter file = new RdbFileWriter(bytes, Dialect.PORTABLE);
    IntStream.range(0, 500).forEach(i -> addString(file, 0, "k" + i, FileVisitor.NO_EXPIRY));
    file.finish();

    assertThatThrownBy(() -> load(Arrays.copyOf(bytes.toByteArray(), bytes.size() - 1), "cut"))
        .isInstanceOf(UserFailure.class)
        .hasMessageContainingAll("truncated", "Nothing was changed");
    assertThat(node.client("cut").call("DBSIZE")).isEqualTo(0L);
  }

  @Test
  void expiredKeyAndHighDatabase_areNamed_andTheRestIsImported() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbFileWriter file = new RdbFileWriter(bytes, Dialect.PORTABLE);
    addString(file, 0, "expired", 1);
    addString(file, 16, "high", FileVisitor.NO_EXPIRY);
    addString(file, 1, "kept", FileVisitor.NO_EXPIRY);
    file.finish();

    assertThat(load(bytes.toByteArray(), "partly")).isEqualTo(new RedisImport.Result(1, 1, 1));
    assertThat(notes.toString(UTF_8)).contains("database 16 was not imported", "1 expired key");
  }

  @Test
  void streamThatRedisCannotHold_isNamed_andNoUnreadEntryIsSkipped() throws IOException {
    RedisNode.Client from = node.client("odd");
    run(from, "XADD x 1-1 a 1", "XADD x IMPORT 1-1 a 2", "XADD x 2-1 a 3", "XADD x 3-1 a 4");
    run(
        from,
        "XADD x 4-1 a " + "v".repeat(16_378),
        "XGROUP CREATE x g 3-1",
        "XGROUP SETUNREAD x g 2-1 0 2-1 0");

    byte[] file = export("odd", false);

    assertThat(notes.toString(UTF_8)).contains("the id 1-1", "exactly 16378 bytes", "group 'g'");
    load(file, "even");
    assertThat(notes.toString(UTF_8)).contains("an incomplete export");
    assertThat(call(node.client("even"), "XREADGROUP GROUP g c STREAMS x >"))
        .hasToString("[[x, [[2-1, [a, 3]], [3-1, [a, 4]]]]]");
  }

  @Test
  void memberThatAScanRepeats_isWrittenOnce() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbFileWriter file = new RdbFileWriter(bytes, Dialect.PORTABLE);
    SourceKey key = new SourceKey(new byte[] {'k'}, SourceKey.NO_EXPIRY, false);
    try (RdbSink sink = new RdbSink(file, 0, Long.MAX_VALUE, progress::note)) {
      sink.write(key, List.of(Request.of("SADD", "k", "a", "b")));
      sink.write(key, List.of(Request.of("SADD", "k", "b", "c")));
      sink.end(key);
    }
    file.finish();

    List<String> members = new ArrayList<>();
    new RdbFileReader(new ByteArrayInputStream(bytes.toByteArray()))
        .read((name, type, expiryMs) -> new ValueVisitor() {
          @Override
          public void element(List<byte[]> strings) {
            members.add(new String(strings.get(0), UTF_8));
          }
        });
    assertThat(members).containsExactly("a", "b", "c");
  }

  @Test
  void emptyKey_doesNotHideTheTtlsOfFields() throws IOException {
    run(node.client("blank"), "HSETEX h PXAT 4000000000000 FIELDS 1 f v", "SET  x");

    export("blank", false);
    load(export("blank", Dialect.REDIS, true), "blank-copy");

    assertThat(call(node.client("blank-copy"), "HPEXPIRETIME h FIELDS 1 f"))
        .hasToString("[4000000000000]");
    assertThat(node.client("blank-copy").call("GET", "")).isEqualTo("x");
  }

  @Test
  void hyperLogLog_keepsItsTypeAndTtl_andALookalikeStaysAString() throws IOException {
    run(
        node.client("sketch"),
        "PFADD p a b",
        "PEXPIREAT p 4000000000000",
        "PFADD empty",
        "SET text HYLL-is-just-some-text");
    RedisNode.Client to = node.client("sketch-copy");

    assertThat(load(export("sketch", true), "sketch-copy").isComplete()).isTrue();
    to.call("EVAL", "return redis.call('RESTORE', 'restored', 0, redis.call('DUMP', 'p'))", 0);

    assertThat(node.node()
            .operations()
            .list(ObjectKey.database("sketch-copy", 0))
            .toCompletableFuture()
            .join())
        .filteredOn(key -> key.type() == CrdtType.HYPER_LOG_LOG)
        .extracting(CrdtKey::name)
        .containsExactlyInAnyOrder("p", "empty", "restored");
    assertThat(call(to, "PFCOUNT p")).isEqualTo(2L);
    assertThat(call(to, "PEXPIRETIME p")).isEqualTo(4_000_000_000_000L);
  }

  @Test
  void memberTtlsOfKeyDb_areKeptForFields_andNamedForSets() {
    String later = "4000000000000";
    byte[] file = rdb(
        "\4" + strings("h") + "\3" + strings("live", "1", "over", "2", "plain", "3"),
        memberTtl("live", later),
        memberTtl("over", "5"),
        property("mvcc-tstamp", "7"),
        "\2" + strings("s") + "\3" + strings("a", "b", "over"),
        memberTtl("a", later),
        memberTtl("b", later),
        memberTtl("over", "5"));

    assertThat(load(file, "keydb")).isEqualTo(new RedisImport.Result(2, 0, 1));
    assertThat(notes.toString(UTF_8)).contains("key 's'", "lack their TTLs");
    assertThat(call(node.client("keydb"), "HPEXPIRETIME h FIELDS 3 live over plain"))
        .hasToString("[4000000000000, -2, -1]");
    assertThat(call(node.client("keydb"), "SMISMEMBER s a b over")).hasToString("[1, 1, 0]");
    assertThatThrownBy(() -> load(rdb(memberTtl("a", later)), "keydb"))
        .hasMessageContaining("lacks its key");
  }

  @Test
  void baseOfAnAppendOnlyFile_isIncomplete() {
    assertThat(load(rdb(property("aof-base", "0")), "aof").isComplete()).isTrue();
    assertThat(load(rdb(property("aof-base", "1")), "aof").isComplete()).isFalse();
    assertThat(notes.toString(UTF_8)).contains("only the base of an append-only file");
  }

  /** Returns a file without a checksum. Each character of a record is one byte. */
  private static byte[] rdb(String... records) {
    return ("REDIS0009" + String.join("", records) + "\377" + "\0".repeat(Long.BYTES))
        .getBytes(ISO_8859_1);
  }

  private static String strings(String... texts) {
    return Stream.of(texts).map(text -> (char) text.length() + text).collect(Collectors.joining());
  }

  private static String property(String name, String value) {
    return "\372" + strings(name, value);
  }

  private static String memberTtl(String member, String timeMs) {
    return property("keydb-subexpire-key", member) + property("keydb-subexpire-when", timeMs);
  }
}
