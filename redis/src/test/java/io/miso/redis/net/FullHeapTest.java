package io.miso.redis.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The lower limits of clients while the heap is full. All sizes here are within the usual limits. */
final class FullHeapTest {
  private static final int HEAP_MIB = (int) (Runtime.getRuntime().maxMemory() >> 20);
  private static final String MIB = "x".repeat(1 << 20);
  private static final List<byte[]> BALLAST = new ArrayList<>();

  private static TestNode node;

  /** Connected before the heap became full. */
  private static TestClient redis;

  @BeforeAll
  static void fillHeap() {
    // Otherwise the garbage of earlier tests could count as live data.
    System.gc();
    node = TestNode.start(Map.of("miso.limits.heap", "20%"));
    redis = node.connect();
    assertThat(redis.call("SET", "k", MIB)).isEqualTo("OK");
    BALLAST.add(new byte[(HEAP_MIB / 5) << 20]);
    System.gc();
    redis.callUntil("PING", pong -> node.node().isFull());
  }

  @AfterAll
  static void stop() {
    BALLAST.clear();
    // The shared node measures the same heap.
    System.gc();
    redis.close();
    node.close();
  }

  @Test
  void replyAboveASixteenthOfTheHeap_becomesAnError() {
    assertThat(redis.call("MGET" + " k".repeat(HEAP_MIB / 15)))
        .startsWith("ERR the reply does not fit");
  }

  @Test
  void requestAboveASixteenthOfTheHeap_isRefused() {
    try (TestClient client = node.connect()) {
      client.sendRaw("*2\r\n$4\r\nECHO\r\n$" + ((HEAP_MIB / 15) << 20) + "\r\n");

      assertThat(client.next()).startsWith("ERR Protocol error");
    }
  }

  @Test
  void clientsAboveTheReserve_loseTheLargest() {
    try (TestClient largest = queue(HEAP_MIB / 12);
        TestClient other = queue(HEAP_MIB / 20)) {
      assertThat(largest.isClosedByServer()).isTrue();
      assertThat(other.call("DISCARD")).isEqualTo("OK");
    }
  }

  @Test
  void scriptAboveASixteenthOfTheHeap_isStopped() {
    String script = "return #string.rep(ARGV[1], ARGV[2])";

    assertThat(redis.call("EVAL_RO", script, "0", MIB, Integer.toString(HEAP_MIB / 15)))
        .contains("bytes of memory");
    assertThat(redis.call("EVAL_RO", script, "0", MIB, "2")).isEqualTo("2097152");
  }

  private static TestClient queue(int mebibytes) {
    TestClient client = node.connect();
    client.call("MULTI");
    for (int i = 0; i < mebibytes; i++) {
      assertThat(client.call("ECHO", MIB)).isEqualTo("QUEUED");
    }
    return client;
  }
}
