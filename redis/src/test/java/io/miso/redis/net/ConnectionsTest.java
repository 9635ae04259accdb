package io.miso.redis.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.context.Statistics;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The limits on connections and their buffers. */
final class ConnectionsTest {

  private static final int MAX_CLIENTS = 12;
  private static final String LARGE = "x".repeat(100_000);

  private static TestNode node;

  private final List<TestClient> clients = new ArrayList<>();
  private final TestClient redis = connect();

  @BeforeAll
  static void start() {
    node = TestNode.start(Map.of(
        "miso.redis.max-clients",
        MAX_CLIENTS,
        "miso.redis.client-buffer",
        "256 KiB",
        "miso.redis.total-buffer",
        "1 MiB"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void disconnect() {
    clients.subList(1, clients.size()).forEach(TestClient::close);
    redis.callUntil("PING", pong -> statistics().connectedClients.get() == 1);
    assertThat(redis.call("QUIT")).isEqualTo("OK");
    redis.close();
  }

  private TestClient connect() {
    TestClient client = node.connect();
    clients.add(client);
    return client;
  }

  private static Statistics statistics() {
    return node.port().context().statistics();
  }

  @Test
  void connectionBeyondTheLimit_getsAnError() {
    while (clients.size() < MAX_CLIENTS) {
      assertThat(connect().call("PING")).isEqualTo("PONG");
    }

    assertThat(connect().next()).isEqualTo("ERR max number of clients reached");
  }

  @Test
  void clientThatDoesNotRead_isPaused_andLaterGetsEveryReply() {
    int count = 300;
    redis.call("SET", "large", LARGE);
    TestClient slow = connect();

    slow.sendRaw("INCR sent\r\nGET large\r\n".repeat(count));

    assertThat(Integer.parseInt(redis.callUntil("GET sent", sent -> !sent.equals("nil"))))
        .isLessThan(count);
    for (int i = 1; i <= count; i++) {
      assertThat(slow.next()).isEqualTo(Integer.toString(i));
      assertThat(slow.next()).isEqualTo(LARGE);
    }
  }

  @Test
  void longPipeline_isAnsweredInOrder_overSeveralTurns() {
    int count = 5000;

    redis.sendRaw("INCR n\r\n".repeat(count));

    for (int i = 1; i <= count; i++) {
      assertThat(redis.read()).isEqualTo(Reply.of(i));
    }
  }

  @Test
  void replyLargerThanTheBuffer_becomesAnError() {
    redis.call("SET", "large", LARGE);

    assertThat(redis.call("MGET large large large")).startsWith("ERR the reply does not fit");
    assertThat(redis.call("PING")).isEqualTo("PONG");
  }

  @Test
  void popWhoseReplyDoesNotFit_keepsItsElements() {
    for (int i = 0; i < 3; i++) {
      redis.call("RPUSH", "queue", LARGE);
    }

    assertThat(redis.call("LPOP queue 3")).startsWith("ERR the reply does not fit");
    assertThat(redis.call("LLEN queue")).isEqualTo("3");
  }

  @Test
  void transactionLargerThanTheBuffer_isAborted() {
    redis.call("MULTI");
    redis.call("SET", "a", LARGE);
    redis.call("SET", "b", LARGE);

    assertThat(redis.call("SET", "c", LARGE)).startsWith("ERR the transaction is too large");
    assertThat(redis.call("EXEC")).startsWith("EXECABORT");
  }

  @Test
  void transactionWithTooLargeReplies_isDiscarded() {
    redis.call("SET", "large", LARGE);
    Stream.of("MULTI", "SET discarded v", "GET large", "GET large", "GET large")
        .forEach(redis::call);

    assertThat(redis.call("EXEC")).startsWith("EXECABORT").contains("replies are too large");
    assertThat(redis.call("GET discarded")).isEqualTo("nil");
  }

  @Test
  void buffersBeyondTheTotal_disconnectTheLargestClient() {
    TestClient largest = queue(LARGE + LARGE);

    for (int i = 0; i < 9; i++) {
      queue(LARGE);
    }

    assertThat(largest.isClosedByServer()).isTrue();
    assertThat(redis.call("PING")).isEqualTo("PONG");
    assertThat(statistics().bufferedBytes.get()).isLessThanOrEqualTo(1 << 20);
  }

  private TestClient queue(String value) {
    TestClient client = connect();
    client.call("MULTI");
    assertThat(client.call("SET", "k", value)).isEqualTo("QUEUED");
    return client;
  }
}
