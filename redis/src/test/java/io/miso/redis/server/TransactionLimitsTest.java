package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Short requests that make a transaction large or slow. They need their own node, because they occupy its event loop. */
final class TransactionLimitsTest {
  private static TestNode node;

  private TestClient redis;

  @BeforeAll
  static void start() {
    node = TestNode.start(Map.of("miso.redis.client-buffer", "1 MiB"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() {
    redis = node.connect(TestNode.newFunction());
  }

  @AfterEach
  void disconnect() {
    redis.close();
  }

  /** Executes a transaction that sets the key {@code written}, and then repeats a command. */
  private String exec(String command, int times) {
    redis.sendRaw("MULTI\r\nSET written 1\r\n" + (command + "\r\n").repeat(times));
    IntStream.range(0, times + 2).forEach(i -> redis.next());
    return redis.call("EXEC");
  }

  @Test
  void execWithTooManyEvents_isDiscarded() {
    redis.call("EVAL", "for i = 1, 1000 do redis.call('rpush', 'list', i) end", "0");
    redis.call("CONFIG SET notify-keyspace-events Em");
    String misses = "SORT_RO list BY missing:* LIMIT 0 1";

    assertThat(exec(misses, 20)).startsWith("EXECABORT").contains("too many keyspace events");
    assertThat(redis.call("EXISTS written")).isEqualTo("0");
    assertThat(exec(misses, 5)).startsWith("[OK, ");
  }

  @Test
  void scriptWithTooManyEffects_isDiscarded_evenUnderPcall() {
    redis.call("CONFIG SET notify-keyspace-events Em");
    String script =
        "redis.call('set', 'k', 1) for i = 1, 50000 do pcall(redis.pcall, 'get', 'missing') end";

    assertThat(redis.call("EVAL", script, "0")).startsWith("ERR too many keyspace events or other");
    assertThat(redis.call("EXISTS k")).isEqualTo("0");
  }

  @Test
  void readThatRepeatsAStreamTooOften_isRefused() {
    redis.call("XADD s 1-1 field value");

    assertThat(redis.call("XREAD STREAMS" + " s".repeat(16) + " 0".repeat(16))).startsWith("[[s, ");
    assertThat(exec("XREAD STREAMS" + " s".repeat(17) + " 0".repeat(17), 1))
        .isEqualTo("[OK, ERR one command may name a stream at most 16 times]");
  }

  @Test
  void execThatRunsTooLong_isDiscarded() {
    redis.call("SET", "a", "ab".repeat(2_800));
    redis.call("SET", "b", "bca".repeat(1_900));

    assertThat(exec("LCS a b LEN", 5_000))
        .startsWith("EXECABORT")
        .contains("it ran for more than 5000 ms");
    assertThat(redis.call("EXISTS written")).isEqualTo("0");
  }
}
