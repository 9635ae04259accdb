package io.miso.redis.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.context.Statistics;
import io.miso.redis.resp.Reply;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  @Tag("long")
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void pipelineBeyondBothBuffers_endsWithAnError_afterTheRepliesOfAllExecutedCommands() {
    TestClient writer = connect();

    sendBeyondSocketBuffers(writer, "INCR executed\r\nECHO " + "x".repeat(10_000) + "\r\n");

    int executed = 0;
    Reply reply = writer.read();
    for (; !(reply instanceof Reply.Failure); reply = writer.read()) {
      executed += reply instanceof Reply.Int ? 1 : 0;
    }
    assertThat(TestClient.format(reply)).startsWith("ERR the pipeline is too long");
    assertThat(writer.isClosedByServer()).isTrue();
    assertThat(redis.call("GET executed")).isEqualTo(Integer.toString(executed));
  }

  @Test
  @Tag("long")
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void clientThatNeverReads_isDisconnected() {
    Stream<String> endless = Stream.generate(() -> "ECHO " + "x".repeat(100) + "\r\n");

    assertThatThrownBy(() -> endless.forEach(connect()::sendRaw))
        .isInstanceOf(UncheckedIOException.class);
  }

  private static void sendBeyondSocketBuffers(TestClient client, String requests) {
    IntStream.range(0, (100 << 20) / requests.length()).forEach(i -> client.sendRaw(requests));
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BLPOP%s 0",
        "BZPOPMIN%s 0",
        "XREAD BLOCK 0 STREAMS%s%s",
        "WATCH%s",
        "SUBSCRIBE%s",
        "PSUBSCRIBE%s",
        "SSUBSCRIBE%s"
      })
  void keysAndChannels_countTowardsBothLimits(String format) {
    assertThat(connect().call(withNames(format, 1000))).contains("too many keys or channels");
    long evicted = statistics().evictedClients.get();

    while (clients.size() < MAX_CLIENTS) {
      connect().send(withNames(format, 350));
    }

    redis.callUntil("PING", pong -> statistics().evictedClients.get() > evicted);
  }

  private static String withNames(String format, int count) {
    String names = IntStream.range(0, count).mapToObj(i -> " k" + i).collect(Collectors.joining());
    return format.formatted(names, " $".repeat(count));
  }

  @Test
  void keysAndChannels_stopCountingWhenTheClientReleasesThem() {
    for (int round = 0; round < 2; round++) {
      assertThat(redis.call(withNames("BLPOP%s 0.001", 500))).isEqualTo("nil");
      assertThat(redis.call(withNames("WATCH%s", 500))).isEqualTo("OK");
      assertThat(redis.call(withNames("WATCH%s", 500))).isEqualTo("OK");
      redis.call("UNWATCH");
      redis.send(withNames("SUBSCRIBE%s", 500));
      redis.send("UNSUBSCRIBE");
      IntStream.range(0, 1000).forEach(i -> assertThat(redis.next()).contains("subscribe, k"));
    }
  }

  @Test
  void refusedWatch_failsTheTransactionThatItShouldGuard() {
    assertThat(redis.call(withNames("WATCH%s", 1000))).startsWith("ERR");
    Stream.of("MULTI", "SET unguarded v").forEach(redis::call);

    assertThat(redis.call("EXEC")).isEqualTo("nil");
  }

  @Test
  void pattern_countsWithItsCompiledSize() {
    assertThat(redis.call("PSUBSCRIBE", "[a]".repeat(2000), "[b]".repeat(2000)))
        .contains("too many keys or channels");
  }

  @Test
  void clientName_counts() {
    redis.call("CLIENT INFO");
    long before = ownMemory();

    redis.call("CLIENT SETNAME " + "n".repeat(1000));

    assertThat(ownMemory()).isGreaterThanOrEqualTo(before + 1000);
  }

  @Test
  void ownMessages_thatWaitForTheReply_countWithTheirHeapSize() {
    TestClient subscriber = connect();
    subscriber.call("HELLO 3");
    subscriber.call("SUBSCRIBE c");
    String publish = "for i = 1, ARGV[1] do redis.call('PUBLISH', 'c', '') end return 1";
    subscriber.call("PSUBSCRIBE c");
    subscriber.call("PSUBSCRIBE c*");
    for (int round = 0; round < 2; round++) {
      assertThat(subscriber.call("EVAL", publish, "0", "400")).isEqualTo("1");
      IntStream.range(0, 3 * 400).forEach(i -> assertThat(subscriber.next()).contains("message"));
    }

    // Once they are encoded, these messages would fit into the output buffer.
    subscriber.send("EVAL", publish, "0", "800");

    assertThat(subscriber.isClosedByServer()).isTrue();
  }

  private long ownMemory() {
    return Long.parseLong(redis.call("CLIENT INFO").replaceAll("(?s).* tot-mem=(\\d+).*", "$1"));
  }

  private TestClient queue(String value) {
    TestClient client = connect();
    client.call("MULTI");
    assertThat(client.call("SET", "k", value)).isEqualTo("QUEUED");
    return client;
  }
}
