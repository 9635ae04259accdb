package io.miso.app.redisimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Imports from one node into another that does not know it. Each test has its own function. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisImportTest {
  private static final long FAR_MS = 4_000_000_000_000L;
  private static final byte[] BINARY = {0, (byte) 0xff, '\r', '\n'};
  private static final int MAX_VALUE_BYTES = 20_000;

  private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
  private RedisNode source;
  private RedisNode target;

  @BeforeAll
  void start() {
    source = new RedisNode(Map.of());
    target = new RedisNode(
        Map.of("miso.limits.value-bytes", MAX_VALUE_BYTES, "miso.limits.elements-per-crdt", 1_500));
  }

  @AfterAll
  void stop() throws IOException {
    source.close();
    target.close();
  }

  private RedisImport.Result run(String from, String to) {
    notes.reset();
    RedisImportOptions options =
        CommandLine.populateCommand(new RedisImportOptions(), "--from", from, "--to", to);
    return options.run(
        Map.of(), new ProgressLine(new PrintStream(notes, true, StandardCharsets.UTF_8), false));
  }

  private RedisImport.Result run(String function) {
    return run(source.url(function), target.url(function));
  }

  /** Returns a command with the numbers below a count as its arguments, each a number of times. */
  private static Object[] withNumbers(String command, String key, int count, int times) {
    List<Object> words = new ArrayList<>(List.of(command, key));
    IntStream.range(0, count * times).forEach(i -> words.add(i / times));
    return words.toArray();
  }

  private void assertSame(String function, Object... command) {
    Object expected = source.client(function).call(command);
    assertThat(expected.toString()).doesNotStartWith("-").isNotIn("nil", "[]");
    assertThat(target.client(function).call(command)).as("%s", command[0]).isEqualTo(expected);
  }

  @Test
  void everyType_isCopiedWithItsTtl_andNotDuplicatedByASecondRun() {
    RedisNode.Client from = source.client("types");
    from.call("SET", BINARY, BINARY, "PXAT", FAR_MS);
    from.call("INCRBY", "count", 5);
    from.call("PFADD", "sketch", "a", "b");
    from.call(withNumbers("HSET", "hash", 1_200, 2));
    from.call(withNumbers("SADD", "set", 1_200, 1));
    from.call(withNumbers("ZADD", "zset", 1_200, 2));
    from.call("ZADD", "zset", "-inf", BINARY, "0.1", "tenth");
    from.call(withNumbers("RPUSH", "list", 1_000, 1));
    from.call("PEXPIREAT", "list", FAR_MS);
    target.client("types").call("SET", "list", "another type");

    for (int i = 0; i < 2; i++) {
      assertThat(run("types")).isEqualTo(new RedisImport.Result(7, 0, 0));

      assertSame("types", "MGET", BINARY, "count");
      assertSame("types", "PEXPIRETIME", BINARY);
      assertSame("types", "PFCOUNT", "sketch");
      assertSame("types", withNumbers("HMGET", "hash", 1_201, 1));
      assertSame("types", "SORT", "set");
      assertSame("types", "ZRANGE", "zset", 0, -1, "WITHSCORES");
      assertSame("types", "LRANGE", "list", 0, -1);
      assertSame("types", "PEXPIRETIME", "list");
      assertThat(target.client("types").call("TTL", "hash")).isEqualTo(-1L);
    }
  }

  @Test
  void stream_keepsItsIdsGroupsAndPendingEntries() {
    RedisNode.Client from = source.client("streams");
    IntStream.rangeClosed(1, 700).forEach(i -> from.call("XADD", "s", "5-" + i, "n", i));
    from.call("XDEL", "s", "5-700");
    from.call("XGROUP", "CREATE", "s", "workers", "0");
    from.call("XREADGROUP", "GROUP", "workers", "ada", "COUNT", 600, "STREAMS", "s", ">");
    from.call("XACK", "s", "workers", "5-2");
    from.call("XDEL", "s", "5-3");
    from.call("XGROUP", "CREATECONSUMER", "s", "workers", "idle");
    from.call("XGROUP", "CREATE", "empty", "g", "$", "MKSTREAM");

    assertThat(run("streams")).as("%s", notes).isEqualTo(new RedisImport.Result(2, 0, 0));

    assertSame("streams", "XRANGE", "s", "-", "+");
    assertSame("streams", "XINFO", "STREAM", "s");
    assertSame("streams", "XINFO", "GROUPS", "s");
    assertSame("streams", "XPENDING", "s", "workers");
    assertSame("streams", "XINFO", "GROUPS", "empty");
  }

  @Test
  void entriesWithOneId_areAllCopied_andOnlyTheUnreadOnesAreDelivered() {
    RedisNode.Client from = source.client("twins");
    from.call("EVAL", "for i = 1, 499 do redis.call('xadd', 's', '1-' .. i, 'n', i) end", 0);
    // The first page ends between these.
    IntStream.range(0, 3).forEach(i -> from.call("XADD", "s", "IMPORT", "5-1", "n", "twin"));
    from.call("XGROUP", "CREATE", "s", "g", "0");
    from.call("XREADGROUP", "GROUP", "g", "ada", "COUNT", 500, "NOACK", "STREAMS", "s", ">");
    RedisNode.Client to = target.client("twins");

    for (int i = 0; i < 2; i++) {
      assertThat(run("twins")).as("%s", notes).isEqualTo(new RedisImport.Result(1, 0, 0));

      assertSame("twins", "XRANGE", "s", "-", "+");
      assertSame("twins", "XINFO", "GROUPS", "s");
      assertThat(to.call("XREADGROUP", "GROUP", "g", "ada", "STREAMS", "s", ">"))
          .isEqualTo(List.of(List.of("s", from.call("XRANGE", "s", "5-1", "+", "COUNT", 2))));
    }
  }

  @Test
  void lateEntriesInTheMostRanges_areCopied() {
    RedisNode.Client from = source.client("scattered");
    from.call("EVAL", "for i = 1, 601 do redis.call('xadd', 's', i, 'n', i) end", 0);
    from.call("XGROUP", "CREATE", "s", "g", "600");
    List<Object> late = new ArrayList<>(List.of("XGROUP", "SETUNREAD", "s", "g"));
    IntStream.range(0, 300).forEach(i -> late.addAll(List.of(2 * i + 1, 0, 2 * i + 1, 0)));
    from.call(late.toArray());

    assertThat(run("scattered")).as("%s", notes).isEqualTo(new RedisImport.Result(1, 0, 0));
    assertSame("scattered", "XINFO", "UNREAD", "s", "g");
  }

  @Test
  void refusedKeys_keepTheirValuesOnTheNode() {
    RedisNode.Client from = source.client("kept");
    from.call(withNumbers("RPUSH", "long", 2_000, 1));
    from.call(withNumbers("RPUSH", "late", 600, 1));
    from.call("RPUSH", "late", "x".repeat(MAX_VALUE_BYTES + 1));
    from.call("SET", "large", "x".repeat(MAX_VALUE_BYTES + 1));
    RedisNode.Client to = target.client("kept");
    to.call("MSET", "long", "a", "late", "b", "large", "c");
    to.call("PEXPIREAT", "long", FAR_MS);

    assertThat(run("kept")).as("%s", notes).isEqualTo(new RedisImport.Result(0, 3, 0));

    assertThat(to.call("MGET", "long", "late", "large")).isEqualTo(List.of("a", "b", "c"));
    assertThat(to.call("PEXPIRETIME", "long")).isEqualTo(FAR_MS);
    assertThat(to.call("DBSIZE")).isEqualTo(3L);
  }

  @Test
  void replacementThatIsUnfinishedOrHasExpired_leavesTheKeyAlone() {
    RedisNode.Client to = target.client("unfinished");
    to.call("SET", BINARY, "live");
    RedisConnection node = target.connect("unfinished");
    List<String> failures = new ArrayList<>();
    KeyWriter writer =
        new KeyWriter(new NodeClient(node, node.info()), true, (key, why) -> failures.add(why));
    SourceKey expired = new SourceKey(BINARY, 1, false);

    writer.begin(List.of(expired));
    writer.write(expired, List.of(Request.of("RPUSH", BINARY, "first")));
    writer.flush();
    assertThat((Long) to.call("TTL", ((List<?>) to.call("KEYS", "miso-import:*")).get(0)))
        .isPositive();
    writer.end(expired);
    writer.flush();

    assertThat(to.call("GET", BINARY)).isEqualTo("live");
    assertThat(to.call("DBSIZE")).isEqualTo(1L);
    assertThat(failures).isEmpty();
  }

  @Test
  void luaLibraries_areCopied() {
    // The first compilation of a JVM loads classes, which can exceed the time limit of a load.
    source.client("lua").call("EVAL", "return 1", 0);
    source
        .client("lua")
        .call(
            "FUNCTION",
            "LOAD",
            "#!lua name=l\nredis.register_function('f', function() return 7 end)");

    assertThat(run("lua").isComplete()).isTrue();
    assertSame("lua", "FCALL", "f", 0);
  }

  @Test
  void url_selectsAllDatabasesOrOne() {
    RedisNode.Client from = source.client("databases");
    from.call("SET", "zero", 0);
    from.call("SELECT", 15);
    IntStream.range(0, 450).forEach(i -> from.call("SET", "key" + i, i));

    assertThat(run(source.url("databases") + "/15", target.url("one") + "/0").imported())
        .isEqualTo(450);
    assertThat(target.client("one").call("DBSIZE")).isEqualTo(450L);
    assertThat(run("databases").imported()).isEqualTo(451);
    assertThat(target.client("databases").call("KEYS", "*")).isEqualTo(List.of("zero"));
  }

  @Test
  void keysBeyondTheLimits_areNamedAndLeaveNoPart() {
    RedisNode.Client from = source.client("limits");
    from.call("SET", "fits", "x".repeat(MAX_VALUE_BYTES));
    from.call("SET", "large", "x".repeat(MAX_VALUE_BYTES + 1));
    from.call("SET", "huge", "x".repeat(1_200_000));
    from.call(withNumbers("RPUSH", "long", 2_000, 1));
    IntStream.range(0, 80).forEach(i -> from.call("RPUSH", "heavy", "x".repeat(MAX_VALUE_BYTES)));

    assertThat(run("limits")).as("%s", notes).isEqualTo(new RedisImport.Result(2, 3, 0));

    assertThat(notes.toString(StandardCharsets.UTF_8)).contains("'large'", "'huge'", "'long'");
    assertThat(target.client("limits").call("DBSIZE")).isEqualTo(2L);
    assertSame("limits", "LLEN", "heavy");
  }

  @Test
  void firstPageOfAKey_hasTheTtlAlready() {
    RedisConnection node = target.connect("pages");
    KeyWriter writer = new KeyWriter(new NodeClient(node, node.info()), true, (key, why) -> {});
    writer.write(
        new SourceKey(BINARY, FAR_MS, false), List.of(Request.of("RPUSH", BINARY, "first")));
    writer.flush();

    assertThat(target.client("pages").call("PEXPIRETIME", BINARY)).isEqualTo(FAR_MS);
  }

  @Test
  void sameServer_isRefused() {
    assertThatThrownBy(() -> run(source.url("same"), source.url("same")))
        .isInstanceOf(UserFailure.class)
        .hasMessageContaining("the same server")
        .hasMessageNotContaining("secret");
  }

  @Test
  void peerOfTheSource_isRefused() throws IOException {
    String seed = "127.0.0.1:" + source.node().peerPort();
    try (RedisNode peer = new RedisNode(Map.of("miso.discovery.seeds", List.of(seed)))) {
      source.client("redis").call("RPUSH", "list", "a");
      RedisNode.Client replica = peer.client("redis");
      assertThat(Stopwatch.await(
              Duration.ofMinutes(1), () -> replica.call("LLEN", "list").equals(1L)))
          .isTrue();

      assertThatThrownBy(() -> run(source.url("redis"), peer.url("redis")))
          .hasMessageContaining("replicate this database");
    }
  }

  @Test
  void portThatIsOff_isExplained() throws IOException {
    int port;
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = closed.getLocalPort();
    }

    assertThatThrownBy(() -> run(source.url("off"), "127.0.0.1:" + port))
        .isInstanceOf(UserFailure.class)
        .hasMessageContaining("MISO_REDIS_PORT");
  }
}
