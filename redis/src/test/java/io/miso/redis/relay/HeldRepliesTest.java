package io.miso.redis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.primary.ManualGate;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of a function with failover, whose gate the test controls. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HeldRepliesTest {
  private static final TestNode A = TestNode.start(Map.of(
      "miso.node-name",
      "a",
      "miso.functions.wait-for-near",
      List.of("sessions"),
      "miso.replication.interval",
      "1 h",
      "miso.restore.near",
      "5 s"));
  private static final TestNode B = A.startPeer(Map.of("miso.node-name", "b"));

  private final String function = TestNode.newFunction();
  private final TestClient local = A.connect(function);
  private final TestClient relayed = B.connect(function);
  private final ManualGate gate = ManualGate.serve(A.node().primaries(), function, 1);

  @BeforeAll
  static void awaitLinks() {
    for (TestNode each : List.of(A, B)) {
      try (TestClient client = each.connect()) {
        client.callUntil("PING", reply -> !each.node().primaries().links().isEmpty());
      }
    }
  }

  @BeforeEach
  void relay() {
    ManualGate.relay(B.node().primaries(), function, 1);
  }

  @AfterEach
  void close() {
    local.close();
    relayed.close();
  }

  @AfterAll
  static void stop() {
    B.close();
    A.close();
  }

  @Test
  void repliesFollowTheGate_andOtherFunctionsDoNotWait() throws InterruptedException {
    gate.hold();
    local.send("INCR n");
    gate.awaitCalls(1);
    local.send("INCR n");
    gate.awaitCalls(2);
    try (TestClient other = A.connect(function)) {
      assertThat(other.call("AUTH other unused")).isEqualTo("OK");
      assertThat(other.call("SET k v")).isEqualTo("OK");
    }
    gate.answer(true);
    assertThat(List.of(local.next(), local.next())).containsExactly("1", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "GET k", "LPOP k", "KEYS *", "BLPOP list 0.01", "WAIT 1 0"})
  void failedGate_closesTheConnectionWithoutAReply(String command) {
    local.call("SET k v");
    gate.answer(false);
    for (TestClient client : List.of(local, relayed)) {
      client.send(command);
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SUBSCRIBE news, PUBLISH news m",
    "SUBSCRIBE __keyspace@0__:k, SET k v",
    "CLIENT TRACKING ON BCAST, SET k v",
    "MONITOR, SET k v"
  })
  void failedGate_dropsPushes(String listen, String cause) {
    local.call("CONFIG SET notify-keyspace-events KA");
    relayed.call("HELLO 3");
    relayed.call(listen);
    gate.answer(false);
    local.send(cause);
    assertThat(relayed.isClosedByServer()).isTrue();
  }

  @Test
  void failedGate_dropsTheElementOfABlockedCommand() {
    relayed.sendRaw("PING\r\nBLPOP list 0\r\n");
    relayed.next();
    gate.answer(false);
    local.send("RPUSH list job");
    assertThat(relayed.isClosedByServer()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sessionMovesOnlyIfItsCommandsAreConfirmed_evenWithoutReplies(boolean confirms)
      throws InterruptedException {
    List<TestClient> clients = List.of(local, relayed);
    gate.hold();
    clients.forEach(client -> client.sendRaw("CLIENT REPLY OFF\r\nSET k v\r\n"));
    gate.awaitCalls(2);
    ManualGate.serve(B.node().primaries(), function, 2);
    ManualGate.relay(A.node().primaries(), function, 2);
    clients.forEach(client -> client.sendRaw("CLIENT REPLY ON\r\n"));
    gate.answer(confirms);
    assertThat(clients)
        .allMatch(client -> confirms ? client.next().equals("OK") : client.isClosedByServer());
  }

  /** A slow machine can miss the wait's deadline, so this checks only that the write is sent for its reply. */
  @Test
  void writeThatWaitsForNearPeers_isSentWithoutItsInterval() {
    try (TestClient here = A.connect("sessions");
        TestClient there = B.connect("sessions")) {
      there.call("SET login ann");
      here.call("GET login");
      there.call("WAIT 1 0");

      assertThat(here.call("DEL login")).endsWith("1");

      there.callUntil("EXISTS login", reply -> reply.endsWith("0"));
    }
  }
}
