package io.miso.redis.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The limits of Redis clients while the node's other clients hold all memory. All sizes here are within the usual limits. */
final class SharedMemoryTest {
  private static final long HEAP = Runtime.getRuntime().maxMemory();

  /** More than the part of the heap that each kind of client is guaranteed. */
  private static final int TOO_MUCH = (int) (HEAP / 100);

  private static TestNode node;

  @BeforeAll
  static void start() {
    node = TestNode.start(Map.of());
    node.node().clientMemory().open(Long.MAX_VALUE).add(4 * HEAP);
    try (TestClient redis = node.connect()) {
      redis.callUntil("PING", pong -> node.node().clientMemory().available(TOO_MUCH) < TOO_MUCH);
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void largeClient_isDisconnected_andSmallOnesAreServed() {
    try (TestClient small = node.connect();
        TestClient large = node.connect()) {
      int keys = TOO_MUCH / 400;
      StringBuilder request = new StringBuilder("*" + (keys + 2) + "\r\n$5\r\nBLPOP\r\n");
      for (int i = 0; i < keys; i++) {
        request.append("$8\r\n").append(10_000_000 + i).append("\r\n");
      }
      large.sendRaw(request + "$1\r\n0\r\n");

      assertThat(large.isClosedByServer()).isTrue();
      assertThat(small.call("SET", "k", "v")).isEqualTo("OK");
    }
  }

  @Test
  void largeScript_isStopped_andASmallOneRuns() {
    String script = "return #string.rep(ARGV[1], ARGV[2])";
    String kilobyte = "x".repeat(1000);
    try (TestClient redis = node.connect()) {
      assertThat(redis.call("EVAL", script, "0", kilobyte, Integer.toString(TOO_MUCH / 1000)))
          .contains("bytes of memory");
      assertThat(redis.call("EVAL", script, "0", kilobyte, "2")).isEqualTo("2000");
    }
  }

  @Test
  void commandWithManyArguments_isRefused() {
    int keys = TOO_MUCH / 256;
    try (TestClient redis = node.connect()) {
      redis.sendRaw("*" + (keys + 1) + "\r\n$4\r\nMGET\r\n" + "$0\r\n\r\n".repeat(keys));

      assertThat(redis.next()).startsWith("ERR the command has more than");
    }
  }

  @Test
  void commandWithMuchTemporaryMemory_isRefused() {
    try (TestClient redis = node.connect()) {
      String element = "x".repeat(TOO_MUCH / 20);
      for (int i = 0; i < 20; i++) {
        redis.call("RPUSH", "list", element);
      }

      assertThat(redis.call("SORT list ALPHA LIMIT 0 1")).startsWith("OOM the node's clients hold");
    }
  }
}
