package io.miso.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.settings.InvalidSettingsException;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port through the start, restart, shutdown and handover of its node. */
final class RedisPortTest {

  @TempDir
  private Path directory;

  @Test
  void portInUse_failsWithAdvice() {
    int port = TestNode.shared().port().address().port();

    assertThatThrownBy(() -> TestNode.start(Map.of("miso.redis.port", port)))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContainingAll(":" + port, "in use", "MISO_REDIS_PORT");
  }

  @Test
  void statusOfTheNode_hasTheBoundAddress() {
    TestNode node = TestNode.shared();

    assertThat(node.node()
            .operations()
            .status()
            .toCompletableFuture()
            .join()
            .getRedis()
            .getAddress())
        .isEqualTo(node.port().address().toString());
  }

  @Test
  void pipelineInSyncMode_isAnsweredInOrder_andReadFromDiskAfterARestart() {
    int count = 2000;
    try (TestNode node = TestNode.start(TestNode.storage(directory, "sync"));
        TestClient redis = node.connect()) {
      redis.sendRaw("MSET a 1 b 2\r\n" + "INCR n\r\n".repeat(count));
      assertThat(redis.next()).isEqualTo("OK");
      for (int i = 1; i <= count; i++) {
        assertThat(redis.read()).isEqualTo(Reply.of(i));
      }
    }

    try (TestNode node = TestNode.start(TestNode.storage(directory, "sync"));
        TestClient redis = node.connect()) {
      Stream.of("MULTI", "INCR n", "MGET a b").forEach(redis::call);
      assertThat(redis.call("EXEC")).isEqualTo("[" + (count + 1) + ", [1, 2]]");
    }
  }

  @Test
  void writesOfAPeer_wakeBlockedClients_andFailExec_evenIfThePeerLeavesAtOnce() {
    try (TestNode node = TestNode.start(Map.of());
        TestClient blocked = node.connect();
        TestClient watching = node.connect()) {
      watching.call("WATCH k");
      blocked.send("BLPOP q 0");
      watching.awaitBlocked(1);

      TestNode peer = node.startPeer(Map.of("miso.replication.interval", "1 h"));
      try (TestClient writer = peer.connect()) {
        writer.call("SET connected yes");
        assertThat(writer.call("WAIT 1 0")).isEqualTo("1");
        writer.call("SET k v");
        writer.sendRaw("RPUSH q job\r\nBLPOP never 0\r\n");
        peer.close();

        assertThat(writer.next()).isEqualTo("1");
        assertThat(writer.isClosedByServer()).isTrue();
      }

      watching.callUntil("GET k", "v"::equals);
      assertThat(blocked.next()).isEqualTo("[q, job]");
      watching.call("MULTI");
      assertThat(watching.call("EXEC")).isEqualTo("nil");
    }
  }

  @Test
  void handover_leavesThePortAndTheDataToTheSuccessor() {
    Map<String, Object> settings = new HashMap<>(TestNode.storage(directory, "async"));
    try (TestNode first = TestNode.start(settings);
        TestClient before = first.connect()) {
      before.call("SET k v");

      first.node().handOverTo(new Address("127.0.0.1", TestNode.shared().node().port()));

      assertThat(before.isClosedByServer()).isTrue();
      settings.put("miso.redis.port", first.port().address().port());
      settings.put("miso.storage.take-over", "true");
      try (TestNode second = TestNode.start(settings);
          TestClient after = second.connect()) {
        assertThat(after.call("GET k")).isEqualTo("v");
      }
    }
  }
}
