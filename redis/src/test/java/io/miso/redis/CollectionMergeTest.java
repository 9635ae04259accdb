package io.miso.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sorted sets, lists and HyperLogLogs that two nodes have changed while they were not connected. */
class CollectionMergeTest {

  private static TestNode first;
  private static TestNode second;

  @BeforeAll
  static void writeConcurrently(@TempDir Path directory) {
    Map<String, Object> one = TestNode.storage(directory.resolve("one"), "async");
    Map<String, Object> other = TestNode.storage(directory.resolve("other"), "async");
    writeOnBoth(one, other);
    writeAlone(one, """
        ZINCRBY scores 10 summed => 11
        ZREM scores removed repeated gone => 3
        RPUSH log one => 2
        LPOP queue => a
        PFADD visitors d e => 1
        DEL cleared => 1
        """);
    second = TestNode.start(other);
    try (TestClient client = second.connect()) {
      Transcript.check(client, """
        ZINCRBY scores 100 summed => 101
        ZINCRBY scores 2 removed => 6
        ZADD scores CH 5 repeated => 0
        RPUSH log two => 2
        LPOP queue => a
        PFADD visitors e f => 1
        PFADD cleared d => 1
        """);
    }
    first = second.startPeer(one);
  }

  private static void writeOnBoth(Map<String, Object> one, Map<String, Object> other) {
    try (TestNode writer = TestNode.start(one);
        TestNode peer = writer.startPeer(other);
        TestClient here = writer.connect();
        TestClient there = peer.connect()) {
      Transcript.check(here, """
          ZADD scores 1 summed 4 removed 5 repeated 6 gone => 4
          RPUSH log start => 1
          RPUSH queue a b => 2
          PFADD visitors a b c => 1
          PFADD cleared a b c => 1
          """);
      there.callUntil("EXISTS scores log queue visitors cleared", "5"::equals);
    }
  }

  private static void writeAlone(Map<String, Object> storage, String transcript) {
    try (TestNode node = TestNode.start(storage);
        TestClient client = node.connect()) {
      Transcript.check(client, transcript);
    }
  }

  @AfterAll
  static void stop() {
    second.close();
    first.close();
  }

  private static void assertBothReach(String command, String expected) {
    for (TestNode node : new TestNode[] {first, second}) {
      try (TestClient client = node.connect()) {
        client.callUntil(command, expected::equals);
      }
    }
  }

  @Test
  void increments_addUp_andARemovalCancelsOnlyWhatItHadSeen() {
    assertBothReach("ZRANGE scores 0 -1 WITHSCORES", "[removed, 2, repeated, 5, summed, 111]");
  }

  @Test
  void pushes_allStayInTheOrderOfTime() {
    assertBothReach("LRANGE log 0 -1", "[start, one, two]");
  }

  @Test
  void elementThatBothNodesPopped_isRemovedOnce() {
    assertBothReach("LRANGE queue 0 -1", "[b]");
  }

  @Test
  void sketches_unite_andAnAdditionSurvivesADeletion() {
    assertBothReach("PFCOUNT visitors", "6");
    assertBothReach("PFCOUNT cleared", "1");
  }

  @Test
  void blockedClients_areWokenByAPeersWrites() {
    try (TestClient waiting = second.connect();
        TestClient observer = second.connect();
        TestClient writer = first.connect()) {
      waiting.send("BLPOP jobs 0");
      observer.awaitBlocked(1);
      writer.call("RPUSH jobs a");
      assertThat(waiting.next()).isEqualTo("[jobs, a]");
      waiting.send("BZPOPMIN timers 0");
      observer.awaitBlocked(1);
      writer.call("ZADD timers 7 b");
      assertThat(waiting.next()).isEqualTo("[timers, b, 7]");
    }
    assertBothReach("EXISTS jobs timers", "0");
  }
}
