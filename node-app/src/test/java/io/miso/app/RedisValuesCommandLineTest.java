package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.redisimport.RedisNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of {@code miso} on a function that has Redis values. They write to this process's standard streams. */
@Isolated
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisValuesCommandLineTest {

  private static final byte[] BINARY = {0, -1, '\n'};

  private RedisNode node;

  @BeforeAll
  void start(@TempDir Path data) {
    node = new RedisNode(Map.of("miso.storage.directory", data.toString()));
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
  }

  private CommandResult miso(String... words) {
    return miso(node, words);
  }

  private static CommandResult miso(RedisNode node, String... words) {
    return CommandResult.of(node.node(), words);
  }

  @Test
  void get_showsTheStoredTypes_andTheFirstPageOfALargeList() {
    RedisNode.Client redis = node.client("shown");
    redis.call("SET", "greeting", "hello");
    redis.call("ZADD", "scores", "1.5", "ada");
    redis.call("RPUSH", "large", "x".repeat(600_000), "y".repeat(600_000));

    assertThat(miso("get", "shown", "-o", "db0").output())
        .containsPattern("greeting +CountingRegister +hello")
        .containsPattern("large +List +\\[\"x+\"] \\(1 of 2\\)")
        .containsPattern("scores +SortedSet .*1\\.5");
    assertThat(miso("get", "shown", "greeting", "-o", "db0", "--json").output())
        .contains("\"type\":\"LWWRegister\"", "\"storedType\":\"CountingRegister\"");
  }

  @Test
  void exportAndImport_workOnANodeThatRelaysToAPrimary(@TempDir Path directory) throws IOException {
    String file = directory.resolve("dump.rdb").toString();
    try (RedisNode first = new RedisNode(Map.of("miso.node-name", "first"));
        RedisNode second = new RedisNode(Map.of(
            "miso.node-name",
            "second",
            "miso.discovery.seeds",
            List.of("127.0.0.1:" + first.node().port())))) {
      MisoProcess.await(
          "the primary is set", () -> miso(first, "primary", "redis", "first").status() == 0);
      MisoProcess.await(
          "the second node relays", () -> miso(second, "primary").output().contains("first"));
      RedisNode.Client redis = second.client("redis");
      redis.call("RPUSH", "jobs", "a");

      assertThat(miso(second, "export", "--format", "rdb", "-o", file).status()).isZero();
      redis.call("DEL", "jobs");
      assertThat(miso(second, "import", file).status()).isZero();

      assertThat(redis.call("LRANGE", "jobs", 0, -1)).isEqualTo(List.of("a"));
    }
  }

  @Test
  void addExpireAndDelete_changeRedisValues() {
    RedisNode.Client redis = node.client("changed");
    redis.call("SET", "n", "40");
    redis.call("HSET", "hash", "n", "1");

    assertThat(miso("add", "changed", "n", "2", "-o", "db0"))
        .isEqualTo(new CommandResult(0, "42\n"));
    assertThat(miso("add", "changed", "hash", "2", "--key", "n", "-o", "db0").output())
        .isEqualTo("3\n");
    assertThat(miso("expire", "changed", "hash", "1h", "-o", "db0").status()).isZero();
    assertThat((Long) redis.call("TTL", "hash")).isPositive();
    assertThat(miso("delete", "changed", "n", "-o", "db0").status()).isZero();
    assertThat(redis.call("KEYS", "*")).isEqualTo(List.of("hash"));
  }

  /** Returns what a client can read of the values that the next test writes. */
  private static List<Object> contents(RedisNode.Client redis) {
    List<Object> contents = new ArrayList<>(List.of(
        redis.call("DBSIZE"),
        redis.call("MGET", "text", BINARY, "", "count"),
        redis.call("HGET", "hash", BINARY),
        redis.call("HGET", "hash", "n"),
        redis.call("SORT", "set", "ALPHA"),
        redis.call("ZRANGE", "scores", 0, -1, "WITHSCORES"),
        redis.call("LRANGE", "list", 0, -1),
        redis.call("XINFO", "STREAM", "stream"),
        redis.call("XINFO", "GROUPS", "stream"),
        redis.call("XPENDING", "stream", "group"),
        redis.call("XINFO", "STREAM", "emptied"),
        redis.call("GET", "sketch")));
    Stream.of("text", "count", "hash", "set", "scores", "list", "stream", "sketch")
        .forEach(key -> contents.add(redis.call("PEXPIRETIME", key)));
    return contents;
  }

  @Test
  void exportAndImport_keepEveryTypeWithItsTtl(@TempDir Path directory) throws IOException {
    RedisNode.Client redis = node.client("moved");
    redis.call("SELECT", 3);
    redis.call("MSET", "text", "NaN \u00e9\n\ud83d\ude00", BINARY, BINARY, "", "");
    redis.call("INCRBY", "count", 42);
    redis.call("HSET", "hash", BINARY, BINARY, "n", "007");
    redis.call("SADD", "set", "a", "1", BINARY);
    redis.call("ZADD", "scores", "0.1", "ada", "-inf", BINARY);
    redis.call("EVAL", "for i = 1, 12000 do redis.call('rpush', 'list', i) end", 0);
    IntStream.rangeClosed(1, 3).forEach(i -> redis.call("XADD", "stream", i + "-1", "f", BINARY));
    redis.call("XGROUP", "CREATE", "stream", "group", 0);
    redis.call("XREADGROUP", "GROUP", "group", "ada", "COUNT", 2, "STREAMS", "stream", ">");
    redis.call("XDEL", "stream", "3-1");
    redis.call("XADD", "emptied", "MAXLEN", 0, "7-7", "f", "v");
    redis.call("PFADD", "sketch", "a", "b", "c");
    Stream.of("text", "hash", "set", "scores", "list", "stream", "sketch")
        .forEach(key -> redis.call("EXPIRE", key, 3600));
    String file = directory.resolve("export").toString();

    assertThat(miso("export", "moved", "-o", file).output()).contains("exported 11 CRDTs");

    try (RedisNode other = new RedisNode(Map.of())) {
      RedisNode.Client imported = other.client("moved");
      imported.call("SELECT", 3);
      assertThat(miso(other, "import", "--dry-run", file).output()).contains("11 to change");
      assertThat(imported.call("DBSIZE")).isEqualTo(0L);
      for (int run = 0; run < 2; run++) {
        CommandResult result = miso(other, "import", file);
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(contents(imported)).isEqualTo(contents(redis));
      }
      assertThat(miso(other, "get", "moved", "sketch", "-o", "db3", "--json").output())
          .contains("\"type\":\"HyperLogLog\",\"value\":3");
    }
  }

  @Test
  void exportThatCannotReadRedisValues_isIncomplete_andBackupKeepsThem(@TempDir Path directory)
      throws IOException {
    node.client("saved").call("RPUSH", "list", "a", "b");
    // The first compilation of a JVM loads classes, which can exceed the time limit of a load.
    node.client("saved").call("EVAL", "return 1", 0);
    node.client("saved")
        .call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)");

    Path file = directory.resolve("export");
    try (RedisNode other = new RedisNode(Map.of())) {
      CommandResult export =
          miso("export", "saved", "-o", file.toString(), "--redis", portOf(other));
      assertThat(export.status()).isEqualTo(1);
      assertThat(export.output())
          .contains("1 Redis value in object 'db0'", "is not the Redis port of the node")
          .contains("Lua libraries", "backup");
    }
    assertThat(file).doesNotExist();

    Path backup = directory.resolve("backup");
    assertThat(miso("backup", backup.toString()).status()).isZero();
    try (RedisNode restored = new RedisNode(Map.of("miso.storage.directory", backup.toString()))) {
      assertThat(restored.client("saved").call("LRANGE", "list", 0, -1))
          .isEqualTo(List.of("a", "b"));
    }
  }

  @Test
  void export_omitsTheRecordsOfPops(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("export"), """
        {"function":"pops","object":"redis-pop-replies","name":"requeue-1","type":"PNCounter","value":1}
        {"function":"pops","object":"other","name":"kept","type":"PNCounter","value":1}
        """);
    assertThat(miso("import", file.toString()).status()).isZero();

    assertThat(miso("export", "pops", "-o", file.toString()).status()).isZero();

    assertThat(file).content().contains("kept").doesNotContain("requeue-1");
  }

  @Test
  void export_namesTheValuesThatATypeConflictHides(@TempDir Path directory) throws IOException {
    try (RedisNode one = new RedisNode(Map.of());
        RedisNode two = new RedisNode(Map.of())) {
      one.client("f").call("SET", "text", "served");
      two.client("f").call("RPUSH", "text", "hidden");
      one.client("f").call("HSET", "set", "field", "hidden");
      two.client("f").call("SADD", "set", "served");
      try (RedisNode both = joining(one, two)) {
        RedisNode.Client redis = both.client("f");
        MisoProcess.await(
            "both conflicts",
            () -> redis.call("INFO", "miso").toString().contains("miso_type_conflicts:2"));
        String file = directory.resolve("export").toString();

        CommandResult export = miso(both, "export", "f", "-o", file);

        assertThat(export.status()).isEqualTo(1);
        assertThat(export.output())
            .contains("'set' in object 'db0' of 'f' has a type conflict: its CountingMap was not")
            .contains("'text' in object 'db0' of 'f' has a type conflict: its List was not");
        assertThat(Files.readAllLines(Path.of(file + ".incomplete")))
            .filteredOn(line -> line.contains("\"served\""))
            .hasSize(2);

        redis.call("DEL", "set", "text");
        redis.call("SET", "text", "kept");
        assertThat(miso(both, "export", "f", "-o", file).status()).isZero();
      }
    }
  }

  /** Appends every other id from the first up to 700, and creates two groups. */
  private static void appendAlternately(RedisNode.Client redis, int first) {
    redis.call(
        "EVAL", "for i = ARGV[1], 700, 2 do redis.call('xadd', 's', i, 'n', i) end", 0, first);
    redis.call("XGROUP", "CREATE", "s", "exact", 0);
    redis.call("XGROUP", "CREATE", "s", "scattered", 0);
  }

  @Test
  void groupWithLateEntries_isExportedExactly_orNamed(@TempDir Path directory) throws IOException {
    try (RedisNode one = new RedisNode(Map.of());
        RedisNode two = new RedisNode(Map.of())) {
      appendAlternately(one.client("late"), 1);
      RedisNode.Client reader = two.client("late");
      appendAlternately(reader, 2);
      reader.call("XREADGROUP", "GROUP", "exact", "c", "COUNT", 3, "STREAMS", "s", ">");
      reader.call("XREADGROUP", "GROUP", "scattered", "c", "NOACK", "STREAMS", "s", ">");
      try (RedisNode both = joining(one, two)) {
        RedisNode.Client redis = both.client("late");
        MisoProcess.await("all entries", () -> redis.call("XLEN", "s").equals(700L));
        String file = directory.resolve("export").toString();

        CommandResult export = miso(both, "export", "late", "-o", file);

        assertThat(export.status()).isEqualTo(1);
        assertThat(export.output()).contains("group 'scattered' may get").doesNotContain("'exact'");
        assertThat(miso("import", file + ".incomplete").status()).isZero();
        RedisNode.Client imported = node.client("late");
        assertThat(imported.call("XPENDING", "s", "exact"))
            .isEqualTo(redis.call("XPENDING", "s", "exact"));
        Object[] read = {"XREADGROUP", "GROUP", "exact", "c", "STREAMS", "s", ">"};
        assertThat(imported.call(read)).isEqualTo(redis.call(read));
        assertThat(imported.call("XREADGROUP", "GROUP", "scattered", "c", "STREAMS", "s", ">"))
            .isEqualTo(List.of(List.of("s", redis.call("XRANGE", "s", "-", "+"))));
      }
    }
  }

  /** Starts a node that gets the data of two nodes, which wrote it without knowing each other. */
  private static RedisNode joining(RedisNode one, RedisNode two) {
    return new RedisNode(Map.of(
        "miso.discovery.seeds",
        List.of("127.0.0.1:" + one.node().peerPort(), "127.0.0.1:" + two.node().peerPort())));
  }

  private static String portOf(RedisNode node) {
    return node.url("any").replaceFirst(".*@", "");
  }

  /** Writes an export of a function's first database. Each line has the members after {@code object}, with apostrophes for quotes. */
  private static String file(Path directory, String function, String... lines) throws IOException {
    String marker = "{'format':'miso-export','version':1,'marker':'%s'}\n";
    String text = Stream.of(lines)
        .map(line -> "{'function':'" + function + "','object':'db0'," + line + "}\n")
        .collect(Collectors.joining("", marker.formatted("start"), marker.formatted("end")));
    return Files.writeString(directory.resolve("file"), text.replace('\'', '"')).toString();
  }

  @Test
  void import_changesTypesAndDeletesOtherValues_onlyWithExact(@TempDir Path directory)
      throws IOException {
    RedisNode.Client redis = node.client("kept");
    redis.call("MSET", "n", "40", "surplus", "x", "expired", "x");
    redis.call("SADD", "set", "a");
    String file = file(
        directory,
        "kept",
        "'name':'n','type':'PNCounter','value':2",
        "'name':'set','type':'Redis','value':[['SET','text']]",
        "'name':'expired','type':'Redis','value':[['SET','old']],'expiresAt':'2001-01-01T00:00:00Z'");

    CommandResult usual = miso("import", file);
    assertThat(usual.status()).isEqualTo(1);
    assertThat(usual.output()).contains("is a Redis value", "is a ORSet", "1 expired, 2 refused");
    assertThat(redis.call("MGET", "n", "set", "surplus", "expired"))
        .isEqualTo(List.of("40", "nil", "x", "x"));

    assertThat(miso("import", "--exact", file, "--redis", portOf(node)).status())
        .isZero();
    assertThat(redis.call("MGET", "n", "set", "surplus", "expired"))
        .isEqualTo(List.of("2", "text", "nil", "nil"));
  }

  @Test
  void import_reportsAValueThatTheNodeRefuses_andWritesTheRest(@TempDir Path directory)
      throws IOException {
    CommandResult result = miso(
        "import",
        file(
            directory,
            "partly",
            "'name':'bad','type':'Redis','value':[['ZADD','1','a'],['RPUSH','b']]",
            "'name':'good','type':'Redis','value':[['RPUSH','a']]"));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).contains("line 2: 'bad' was refused", "1 changed");
    assertThat(node.client("partly").call("KEYS", "*")).isEqualTo(List.of("good"));
  }

  @Test
  void refusedLine_leavesTheLiveKey_andAHandwrittenTtlIsKept(@TempDir Path directory)
      throws IOException {
    RedisNode.Client redis = node.client("live");
    redis.call("MSET", "stream", "a", "text", "b", "timed", "c");
    String file = file(
        directory,
        "live",
        "'name':'stream','type':'Redis','value':[['XADD','2-0','f','v'],['XADD','1-0','f','v']]",
        "'name':'text','type':'Redis','value':[['SET','two','words']]",
        "'name':'timed','type':'Redis','value':[['SET','new','EXAT','4000000000']]");

    assertThat(miso("import", "--exact", file).output()).contains("1 changed", "2 refused");
    assertThat(redis.call("MGET", "stream", "text", "timed")).isEqualTo(List.of("a", "b", "new"));
    assertThat(redis.call("EXPIRETIME", "timed")).isEqualTo(4_000_000_000L);
    assertThat(redis.call("DBSIZE")).isEqualTo(3L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[['FLUSHALL']]",
        "[['XGROUP']]",
        "[[]]",
        "[]",
        "[['SET',1]]",
        "[['SET']]",
        "[['HSET','f']]",
        "[['ZADD','12,5','a']]",
        "[['ZADD','1']]",
        "'a'"
      })
  void fileWithAnInvalidRedisValue_changesNothing(String value, @TempDir Path directory)
      throws IOException {
    CommandResult result = miso(
        "import",
        file(
            directory,
            "invalid",
            "'name':'good','type':'Redis','value':[['SET','a']]",
            "'name':'bad','type':'Redis','value':" + value));

    assertThat(result.output()).contains("line 3: value");
    assertThat(node.client("invalid").call("DBSIZE")).isEqualTo(0L);
  }

  @Test
  void misplacedUrl_isRefusedWithoutItsPassword() {
    String url = node.url("any");

    assertThat(
            List.of(miso("import", url), miso("import", "--form=" + url), miso("import", url, url)))
        .allMatch(result -> result.status() == 2 && !result.output().contains("secret"));
  }
}
