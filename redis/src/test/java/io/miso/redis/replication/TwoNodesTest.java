package io.miso.redis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pub/sub, keyspace events, leases and {@code WAIT} between two nodes. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TwoNodesTest {
  private static final Map<String, String> SHORT_LEASE =
      Map.of("miso.functions.lease", "2500 ms", "miso.functions.check-interval", "100 ms");

  private static final TestNode FIRST = TestNode.start(Map.of());
  private static final TestNode SECOND = FIRST.startPeer(Map.of());

  private final String function = TestNode.newFunction();
  private final TestClient here = FIRST.connect(function);
  private final TestClient there = SECOND.connect(function);

  @AfterAll
  static void stop() {
    SECOND.close();
    FIRST.close();
  }

  @BeforeEach
  void awaitPeers() {
    assertThat(here.call("WAIT 1 0")).isEqualTo("1");
    assertThat(there.call("WAIT 1 0")).isEqualTo("1");
  }

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  @Test
  void messages_reachTheOtherNodeInOrder_andItsSubscribersAreCounted() {
    there.call("SUBSCRIBE news");
    there.call("PSUBSCRIBE x*");
    await(here, "PUBSUB NUMPAT", "1");
    assertThat(here.call("PUBSUB NUMSUB news")).isEqualTo("[news, 1]");

    IntStream.range(0, 500).forEach(i -> here.send("PUBLISH news " + i));
    IntStream.range(0, 500).forEach(i -> assertThat(here.next()).isEqualTo("1"));
    IntStream.range(0, 500)
        .forEach(i -> assertThat(there.next()).isEqualTo("[message, news, " + i + "]"));
    assertThat(here.call("PUBLISH xy z")).isEqualTo("1");
    assertThat(there.next()).isEqualTo("[pmessage, x*, xy, z]");

    there.close();
    await(here, "PUBSUB CHANNELS", "[]");
  }

  @Test
  void message_arrivesAfterTheEarlierWritesOfAllConnections() {
    try (TestClient subscriber = SECOND.connect(function);
        TestClient writer = FIRST.connect(function)) {
      // The other node then knows the name, so it does not fetch it.
      Stream.of("SELECT 3", "GET version").forEach(there::call);
      writer.call("SELECT 3");
      subscriber.call("PSUBSCRIBE change*");
      await(here, "PUBSUB NUMPAT", "1");
      postponeReplication();

      for (int i = 1; i <= 20; i++) {
        writer.call("INCR version");
        here.call("PUBLISH changed " + i);
        assertThat(subscriber.next()).endsWith("changed, " + i + "]");
        assertThat(there.call("GET version")).isEqualTo(Integer.toString(i));
      }
    }
  }

  @Test
  void idleConsumer_isSeenByItsNode_andReplicatesNothing() {
    Stream.of(
            "XGROUP CREATE s g 0 MKSTREAM",
            "XREADGROUP GROUP g w BLOCK 120 STREAMS s >",
            "WAIT 1 0")
        .forEach(here::call);
    String stored = there.call("XINFO STREAM s FULL");
    assertThat(here.call("XINFO STREAM s FULL")).isEqualTo(stored);

    Stream.of(
            "XREADGROUP GROUP g w STREAMS s >",
            "XREADGROUP GROUP g w STREAMS s 0",
            "XAUTOCLAIM s g w 0 0",
            "WAIT 1 0")
        .forEach(here::call);

    assertThat(there.call("XINFO STREAM s FULL")).isEqualTo(stored);
    assertThat(here.call("XINFO STREAM s FULL")).isNotEqualTo(stored);
  }

  @Test
  void consumerWithPendingEntries_isSeenByAllNodes() {
    Stream.of(
            "XADD s * a 1",
            "XGROUP CREATE s g 0",
            "XREADGROUP GROUP g w STREAMS s >",
            "XREADGROUP GROUP g w BLOCK 120 STREAMS s >",
            "XREADGROUP GROUP g w STREAMS s >",
            "WAIT 1 0")
        .forEach(here::call);

    assertThat(there.call("XINFO STREAM s FULL")).isEqualTo(here.call("XINFO STREAM s FULL"));
  }

  @Test
  void info_countsThePeersThatReplicateTheFunction() {
    assertThat(here.call("INFO replication")).contains("connected_slaves:1");
    try (TestClient alone = FIRST.connect(TestNode.newFunction())) {
      assertThat(alone.call("INFO replication")).contains("connected_slaves:0");
    }
  }

  @Test
  void nodeThatJoins_learnsTheSubscribers_andItsOwnAreForgottenWhenItLeaves() {
    there.call("SUBSCRIBE news");
    try (TestNode third = FIRST.startPeer(Map.of());
        TestClient late = third.connect(function)) {
      await(late, "PUBSUB NUMSUB news", "[news, 1]");
      late.call("SUBSCRIBE news");
      await(here, "PUBSUB NUMSUB news", "[news, 2]");
      third.node().close();
      await(here, "PUBSUB NUMSUB news", "[news, 1]");
    }
  }

  @Test
  void changeOnOneNode_raisesOneEventOnTheOther() {
    Stream.of(here, there).forEach(client -> client.call("CONFIG SET notify-keyspace-events AE"));
    there.call("PSUBSCRIBE __keyevent@0__:*");

    assertEvent("HSET k a 1 b 2", "hset");
    assertEvent("HDEL k a", "hdel");
    assertEvent("EXPIRE k 1000", "expire");
    assertEvent("PERSIST k", "persist");
    assertEvent("DEL k", "del");
    assertEvent("SADD k a", "sadd");
    here.call("PEXPIRE k 100");
    String event = there.next();
    // The deadline may have passed when it arrives.
    assertThat(event.endsWith(":expire, k]") ? there.next() : event).endsWith(":expired, k]");
    await(here, "EXISTS k", "0");
    assertEvent("SET k v", "set");
  }

  @Test
  void changeToAStream_raisesXaddOnTheOtherNode_exactlyIfItAddsEntries() {
    there.call("CONFIG SET notify-keyspace-events Et");
    there.call("PSUBSCRIBE __keyevent@0__:*");

    assertEvent("XGROUP CREATE k g $ MKSTREAM", "xgroup-create");
    assertEvent("XADD k 1 f v", "xadd");
    assertEvent("XADD k 2 f v", "xadd");
    Stream.of("XREADGROUP GROUP g c STREAMS k >", "WAIT 1 0").forEach(here::call);
    assertEvent("XGROUP DESTROY k g", "xgroup-destroy");
    assertEvent("XADD k MAXLEN 1 3 f v", "xadd");
    assertThat(there.next()).endsWith(":xdel, k]");
  }

  private void assertEvent(String command, String event) {
    here.call(command);
    assertThat(there.next()).as(command).endsWith(":" + event + ", k]");
  }

  @Test
  void wait_returnsOnceThePeerHasTheWritesToAllDatabases() {
    // The other node then knows both names, so it does not fetch them.
    Stream.of("GET a", "SELECT 3", "GET b").forEach(there::call);
    postponeReplication();
    Stream.of("SET a 1", "SELECT 3", "SET b 2").forEach(here::call);

    assertThat(here.call("WAIT 1 0")).isEqualTo("1");
    assertThat(Stream.of("GET b", "SELECT 0", "GET a").map(there::call))
        .containsExactly("2", "OK", "1");
  }

  @Test
  void login_isKnownOnTheNextNode_beforeItIsReplicated() {
    postponeReplication();

    here.call("SET read in EX 100");
    assertThat(there.call("GET read")).isEqualTo("in");
    here.call("SET renewed in EX 100");
    assertThat(there.call("EXPIRE renewed 200")).isEqualTo("1");
    here.call("HSET touched user ada");
    Stream.of("HSET touched seen now", "EXPIRE touched 200").forEach(there::call);
    assertThat(there.call("HGET touched user")).isEqualTo("ada");
  }

  @Test
  void countersOfARateLimiter_addUp_andKeepTheLaterTtl() {
    postponeReplication();
    Stream.of("INCR hits", "EXPIREAT hits 9000000000").forEach(here::call);
    Stream.of("INCR hits", "EXPIREAT hits 9000000001").forEach(there::call);
    awaitPeers();

    for (TestClient each : List.of(here, there)) {
      assertThat(each.call("GET hits")).isEqualTo("2");
      assertThat(each.call("EXPIRETIME hits")).isEqualTo("9000000001");
    }
  }

  @Test
  void waitForMorePeersThanExist_returnsTheirNumberAtTheTimeout() {
    here.call("SET a 1");
    await(here, "WAIT 2 50", "1");
    assertThat(here.call("WAIT 1 -1")).isEqualTo("ERR timeout is negative");
  }

  @Test
  void waitInATransaction_countsOnlyWhatAnEarlierWaitHasConfirmed() {
    Stream.of("MULTI", "WAIT 1 0").forEach(here::call);
    assertThat(here.call("EXEC")).isEqualTo("[1]");

    Stream.of("SET a 1", "MULTI", "WAIT 1 0").forEach(here::call);
    assertThat(here.call("EXEC")).isEqualTo("[0]");
  }

  @Test
  void leaseOfAClosedConnectionEnds_whileAnIdleOneAndThePortsFunctionStay() {
    String left = TestNode.newFunction();
    String idle = TestNode.newFunction();
    try (TestNode third = FIRST.startPeer(SHORT_LEASE);
        TestClient staying = third.connect(idle);
        TestClient ofIdle = FIRST.connect(idle);
        TestClient observer = FIRST.connect(left);
        TestClient ofPort = FIRST.connect()) {
      assertThat(staying.call("PING")).isEqualTo("PONG");
      try (TestClient leaving = third.connect(left)) {
        assertThat(leaving.call("PING")).isEqualTo("PONG");
        assertThat(observer.call("WAIT 1 0")).isEqualTo("1");
      }
      await(observer, "WAIT 2 200", "0");

      assertThat(ofIdle.call("WAIT 1 0")).isEqualTo("1");
      assertThat(ofPort.call("WAIT 2 0")).as("the second and the third node").isEqualTo("2");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DBSIZE | 1 | 1",
        "KEYS * | [k] | 1",
        "SCAN 0 | [0, [k]] | 1",
        "RANDOMKEY | k | 1",
        "FLUSHDB | OK | 0",
        "FLUSHALL | OK | 0",
        "SWAPDB 0 1 | OK | 0"
      })
  void firstCommandOnAWholeDatabase_waitsForItsKeys(String command, String reply, String left) {
    String unused = TestNode.newFunction();
    try (TestClient writer = FIRST.connect(unused)) {
      writer.call("SET k v");
      // The membership record with the new function precedes this write on the stream.
      FIRST
          .node()
          .operations()
          .register(unused, "pod", "node", "address")
          .toCompletableFuture()
          .join();
      here.call("SET marker 1");
      here.call("WAIT 1 0");

      try (TestClient late = SECOND.connect(unused)) {
        assertThat(late.call(command)).isEqualTo(reply);
        assertThat(late.call("EXISTS k")).isEqualTo(left);
      }
    }
  }

  private void postponeReplication() {
    FIRST
        .node()
        .operations()
        .setReplicationInterval(function, Duration.ofHours(1))
        .toCompletableFuture()
        .join();
  }

  private static void await(TestClient client, String command, String expected) {
    client.callUntil(command, expected::equals);
  }
}
