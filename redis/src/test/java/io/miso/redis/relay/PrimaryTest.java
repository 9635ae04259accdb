package io.miso.redis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clients of three nodes, whose function has the primary {@code a} at first. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PrimaryTest {
  private static final TestNode A = TestNode.start(named("a"));
  private static final TestNode B = A.startPeer(named("b"));
  private static final TestNode C = A.startPeer(named("c"));

  private final String function = TestNode.newFunction();
  private final TestClient onA = A.connect(function);
  private final TestClient onB = B.connect(function);
  private final TestClient onC = C.connect(function);
  private final List<TestClient> clients = List.of(onA, onB, onC);

  private static Map<String, String> named(String name) {
    return Map.of("miso.node-name", name, "miso.redis.client-buffer", "16 MiB");
  }

  @AfterAll
  static void stop() {
    Stream.of(C, B, A).forEach(TestNode::close);
  }

  @BeforeEach
  void setPrimary() {
    clients.forEach(client -> assertThat(client.call("WAIT 2 0")).isEqualTo("2"));
    moveTo("a");
  }

  @AfterEach
  void close() {
    clients.forEach(TestClient::close);
  }

  private void moveTo(String node) {
    A.node()
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction(function)
            .setNode(node)
            .setTimeoutMs(30_000)
            .build())
        .toCompletableFuture()
        .join();
  }

  @Test
  void lock_isGrantedOnce_andEveryReadIsCurrent() {
    assertThat(clients.stream().map(client -> client.call("SET lock v NX")))
        .containsExactly("OK", "nil", "nil");
    for (int i = 1; i <= 50; i++) {
      assertThat(clients.get(i % 3).call("INCR n")).isEqualTo(Integer.toString(i));
      assertThat(clients.get((i + 1) % 3).call("GET n")).isEqualTo(Integer.toString(i));
    }
  }

  @Test
  void watch_seesAWriteThroughAnotherNode() {
    onB.call("WATCH k");
    onC.call("SET k other");
    Stream.of("MULTI", "SET k own").forEach(onB::call);
    assertThat(onB.call("EXEC")).isEqualTo("nil");

    Stream.of("WATCH k", "MULTI", "SET k own").forEach(onB::call);
    assertThat(onB.call("EXEC")).isEqualTo("[OK]");
  }

  @Test
  void trackingAndMonitoring_followThePrimary() {
    onA.call("MONITOR");
    Stream.of("HELLO 3", "CLIENT TRACKING ON", "GET k").forEach(onB::call);
    moveTo("c");

    String dropCache = "[invalidate, nil]";
    assertThat(onB.next()).isEqualTo(dropCache);
    onB.send("GET k");
    assertThat(Stream.generate(onB::next).dropWhile(dropCache::equals).findFirst())
        .hasValue("nil");
    onC.call("SET k moved");
    assertThat(onB.next()).isEqualTo("[invalidate, [k]]");
    assertThat(Stream.generate(onA::next).filter(line -> line.contains("SET")).findFirst())
        .hasValueSatisfying(line -> assertThat(line).endsWith("\"moved\""));
  }

  @Test
  void trackingWithRedirect_endsBothConnectionsAtAMove() {
    assertThat(onB.call("CLIENT TRACKING ON REDIRECT " + onC.call("CLIENT ID"))).isEqualTo("OK");
    moveTo("c");

    for (TestClient client : List.of(onB, onC)) {
      assertThat(client.next()).contains("ends CLIENT TRACKING with REDIRECT");
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void pipelines_loseAndRepeatNothingDuringMoves() {
    int batch = 200;
    CompletableFuture<Void> moves =
        CompletableFuture.runAsync(() -> Stream.of("b", "c", "a", "c", "b").forEach(this::moveTo));
    int sent = 0;
    do {
      for (TestClient client : clients) {
        client.sendRaw("INCR n\r\n".repeat(batch));
      }
      List<Integer> ids = clients.stream()
          .flatMap(client -> Stream.generate(client::next).limit(batch))
          .map(Integer::valueOf)
          .sorted()
          .toList();
      assertThat(ids)
          .isEqualTo(IntStream.rangeClosed(sent + 1, sent + 3 * batch).boxed().toList());
      sent += 3 * batch;
    } while (!moves.isDone());
    moves.join();
  }

  @Test
  void messages_arriveOnceAndInOrderDuringMoves() {
    onA.call("SUBSCRIBE news");
    onB.call("PSUBSCRIBE n*");
    CompletableFuture<Void> moves =
        CompletableFuture.runAsync(() -> Stream.of("b", "c", "a", "c").forEach(this::moveTo));
    for (int i = 0; i < 10 || !moves.isDone(); i++) {
      assertThat(onC.call("PUBLISH news " + i)).isEqualTo("2");
      assertThat(onA.next()).isEqualTo("[message, news, " + i + "]");
      assertThat(onB.next()).isEqualTo("[pmessage, n*, news, " + i + "]");
    }
    moves.join();
  }

  @Test
  void blockedClients_followThePrimary() {
    onA.send("BLPOP first 0");
    onC.send("XREAD BLOCK 0 STREAMS log $");
    onB.awaitBlocked(2);

    moveTo("b");
    Stream.of("RPUSH first job", "XADD log 1 f v").forEach(onB::call);

    assertThat(onA.next()).isEqualTo("[first, job]");
    assertThat(onC.next()).isEqualTo("[[log, [[1-0, [f, v]]]]]");
  }

  @Test
  void clientThatDisconnects_popsNothing() {
    onB.send("BLPOP jobs 0");
    onC.awaitBlocked(1);
    onB.send("QUIT");
    onB.close();
    onC.awaitBlocked(0);

    onC.call("RPUSH jobs job");
    assertThat(onC.call("LLEN jobs")).isEqualTo("1");
  }

  @Test
  void connectionsAndScripts_keepTheirStateDuringAMove_butAWatchFails() {
    String sha = onC.call("SCRIPT", "LOAD", "return redis.call('GET', 'k')");
    Stream.of(
            "CONFIG SET notify-keyspace-events KA",
            "HELLO 3",
            "SELECT 5",
            "CLIENT SETNAME worker",
            "MULTI",
            "SET k five")
        .forEach(onC::call);
    Stream.of("WATCH w", "MULTI", "SET w 1").forEach(onB::call);

    moveTo("b");

    assertThat(onC.call("EXEC")).isEqualTo("[OK]");
    assertThat(onC.call("EVALSHA " + sha + " 0")).isEqualTo("five");
    assertThat(onC.call("CLIENT INFO")).contains("name=worker", "db=5", "resp=3");
    assertThat(onC.call("CONFIG GET notify-keyspace-events"))
        .isEqualTo("{notify-keyspace-events, AK}");
    assertThat(onB.call("EXEC")).isEqualTo("nil");
  }

  @Test
  void loginInAPipeline_takesEffectInItsPlace() {
    String local = TestNode.newFunction();
    onB.sendRaw("SET k relayed\r\nAUTH " + local + " x\r\nGET k\r\nAUTH " + function
        + " x\r\nGET k\r\nQUIT\r\n");

    assertThat(Stream.generate(onB::next).limit(6))
        .containsExactly("OK", "OK", "nil", "OK", "relayed", "OK");
    assertThat(onB.isClosedByServer()).isTrue();
  }

  @Test
  void loginInATransaction_isRefused() {
    Stream.of("SET k v", "MULTI").forEach(onB::call);

    assertThat(onB.call("AUTH " + function + " secret"))
        .endsWith("not allowed inside a transaction");
    assertThat(onB.call("EXEC")).startsWith("EXECABORT");
  }

  @Test
  void valuesAndPipelinesLargerThanTheWindows_arriveWhole() {
    String value = "0123456789".repeat(90_000);
    IntStream.range(0, 4).forEach(i -> onB.send("SET", "k" + i, value));
    IntStream.range(0, 4).forEach(i -> onB.send("GET k" + i));

    assertThat(Stream.generate(onB::next).limit(4)).containsOnly("OK");
    assertThat(Stream.generate(onB::next).limit(4).filter(value::equals).count())
        .isEqualTo(4);
  }

  @Test
  void subscriberThatDoesNotRead_isDisconnected_andDelaysNoOtherClient() {
    String message = "x".repeat(500_000);
    try (TestClient publisher = B.connect(function)) {
      onB.call("SUBSCRIBE news");
      int published = 0;
      while (publisher.call("PUBLISH", "news", message).equals("1")) {
        published++;
      }
      assertThat(published).isBetween(16, 200);
    }
  }

  @Test
  void clientThatHasSentEverything_getsAllReplies() throws Exception {
    Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), B.port().address().port());
    try (TestClient client = new TestClient(socket)) {
      client.sendRaw("AUTH " + function + " x\r\nINCR n\r\nINCR n\r\n");
      socket.shutdownOutput();

      assertThat(Stream.generate(client::next).limit(3)).containsExactly("OK", "1", "2");
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void protocolError_followsTheEarlierReplies() {
    onB.sendRaw("INCR n\r\n*1\r\nnonsense\r\n");

    assertThat(onB.next()).isEqualTo("1");
    assertThat(onB.next()).startsWith("ERR Protocol error");
    assertThat(onB.isClosedByServer()).isTrue();
  }

  @Test
  void busyScript_canBeKilledThroughAnotherNode() {
    onB.call("CONFIG SET busy-reply-threshold 10");
    onB.send("EVAL", "while true do end", "0");
    onC.callUntil("PING", reply -> reply.startsWith("BUSY"));

    assertThat(onC.call("SCRIPT KILL")).isEqualTo("OK");
    assertThat(onB.next()).contains("killed");
  }

  @Test
  void removedPrimary_returnsItsGuests() {
    onB.call("SELECT 2");
    onB.send("BLPOP jobs 0");
    onC.awaitBlocked(1);

    moveTo("");
    try (TestClient local = B.connect(function)) {
      local.callUntil("CLIENT LIST", list -> list.lines().count() == 2 && list.contains("flags=b"));
      Stream.of("SELECT 2", "RPUSH jobs job").forEach(local::call);
    }

    assertThat(onB.next()).isEqualTo("[jobs, job]");
  }

  @Test
  void nodeThatStops_movesItsPrimaryFirst() {
    try (TestNode last = A.startPeer(named("d"));
        TestClient onLast = last.connect(function)) {
      onLast.callUntil("WAIT 3 100", "3"::equals);
      moveTo("d");
      onB.call("SET k v");
      onC.send("BLPOP jobs 0");
      onB.awaitBlocked(1);
    }

    assertThat(onB.call("GET k")).isEqualTo("v");
    onB.call("RPUSH jobs job");
    assertThat(onC.next()).isEqualTo("[jobs, job]");
  }

  @Test
  void withoutItsPrimary_aFunctionRefusesCommands_andOthersWork() {
    try (TestNode alone =
            TestNode.start(Map.of("miso.functions.primaries", List.of("jobs=absent")));
        TestClient jobs = alone.connect("jobs");
        TestClient sessions = alone.connect("sessions")) {
      String error = "LOADING function 'jobs' is unavailable: its primary 'absent' is unreachable";

      assertThat(Stream.of("SET k v", "GET k", "PING").map(jobs::call)).containsOnly(error);
      assertThat(Stream.of("SELECT 1", "MULTI", "SET k v").map(jobs::call))
          .containsExactly("OK", "OK", error);
      assertThat(jobs.call("EXEC")).startsWith("EXECABORT");
      assertThat(sessions.call("SET k v")).isEqualTo("OK");
    }
  }
}
