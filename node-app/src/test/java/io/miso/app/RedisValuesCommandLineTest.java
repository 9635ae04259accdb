package io.miso.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.redisimport.RedisNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The commands of {@code miso} on a function that has Redis values. They write to this process's standard streams. */
@Isolated
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisValuesCommandLineTest {

  private record Result(int status, String output) {}

  private RedisNode node;

  @BeforeAll
  void start(@TempDir Path data) {
    node = new RedisNode(Map.of("miso.storage.directory", data.toString()));
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
  }

  private Result miso(String... words) {
    String[] arguments = Stream.concat(
            Stream.of(words), Stream.of("--node", LocalNodes.address(node.node())))
        .toArray(String[]::new);
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (PrintStream both = new PrintStream(bytes, true, UTF_8)) {
      System.setOut(both);
      System.setErr(both);
      return new Result(Commands.commandLine(arguments).execute(arguments), bytes.toString(UTF_8));
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }

  @Test
  void get_showsTheStoredTypes_evenBesideAListThatIsTooLarge() {
    RedisNode.Client redis = node.client("shown");
    redis.call("SET", "greeting", "hello");
    redis.call("ZADD", "scores", "1.5", "ada");
    redis.call("RPUSH", "large", "x".repeat(600_000), "y".repeat(600_000));

    assertThat(miso("get", "shown", "-o", "db0").output())
        .containsPattern("greeting +CountingRegister +hello")
        .containsPattern("large +List +\\(too large to show\\)")
        .containsPattern("scores +SortedSet .*1\\.5");
    assertThat(miso("get", "shown", "greeting", "-o", "db0", "--json").output())
        .contains("\"type\":\"LWWRegister\"", "\"storedType\":\"CountingRegister\"");
  }

  @Test
  void addExpireAndDelete_changeRedisValues() {
    RedisNode.Client redis = node.client("changed");
    redis.call("SET", "n", "40");
    redis.call("HSET", "hash", "n", "1");

    assertThat(miso("add", "changed", "n", "2", "-o", "db0")).isEqualTo(new Result(0, "42\n"));
    assertThat(miso("add", "changed", "hash", "2", "--key", "n", "-o", "db0").output())
        .isEqualTo("3\n");
    assertThat(miso("expire", "changed", "hash", "1h", "-o", "db0").status()).isZero();
    assertThat((Long) redis.call("TTL", "hash")).isPositive();
    assertThat(miso("delete", "changed", "n", "-o", "db0").status()).isZero();
    assertThat(redis.call("KEYS", "*")).isEqualTo(List.of("hash"));
  }

  @Test
  void export_failsAndPointsToBackup_whichKeepsTheValues(@TempDir Path directory)
      throws IOException {
    node.client("saved").call("RPUSH", "list", "a", "b");

    Path file = directory.resolve("export");
    Result export = miso("export", "saved", "-o", file.toString());
    assertThat(export.status()).isEqualTo(1);
    assertThat(export.output()).contains("1 Redis value", "backup");
    assertThat(file).doesNotExist();

    Path backup = directory.resolve("backup");
    assertThat(miso("backup", backup.toString()).status()).isZero();
    try (RedisNode restored = new RedisNode(Map.of("miso.storage.directory", backup.toString()))) {
      assertThat(restored.client("saved").call("LRANGE", "list", 0, -1))
          .isEqualTo(List.of("a", "b"));
    }
  }

  @Test
  void importOfAFile_neitherChangesNorDeletesARedisValue(@TempDir Path directory)
      throws IOException {
    RedisNode.Client redis = node.client("kept");
    redis.call("SET", "n", "40");
    String marker = "{\"format\":\"miso-export\",\"version\":1,\"marker\":\"%s\"}\n";
    String line =
        "{\"function\":\"kept\",\"object\":\"db0\",\"name\":\"n\",\"type\":\"PNCounter\",\"value\":2}\n";
    String file = Files.writeString(
            directory.resolve("file"), marker.formatted("start") + line + marker.formatted("end"))
        .toString();

    assertThat(List.of(miso("import", file), miso("import", "--exact", file)))
        .allMatch(result -> result.status() == 1 && result.output().contains("is a Redis value"));
    assertThat(redis.call("GET", "n")).isEqualTo("40");
  }

  @Test
  void misplacedUrl_isRefusedWithoutItsPassword() {
    String url = node.url("any");

    assertThat(
            List.of(miso("import", url), miso("import", "--form=" + url), miso("import", url, url)))
        .allMatch(result -> result.status() == 2 && !result.output().contains("secret"));
  }
}
