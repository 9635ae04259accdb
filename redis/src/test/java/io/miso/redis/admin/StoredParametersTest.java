package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredParametersTest {

  @Test
  void parameters_surviveARestart_unlessTheNewSettingsRuleThemOut(@TempDir Path directory) {
    Map<String, Object> settings = new HashMap<>(TestNode.storage(directory, "async"));
    try (TestNode node = TestNode.start(settings);
        TestClient client = node.connect("shop")) {
      client.call("CONFIG SET notify-keyspace-events E$ hz 11 proto-max-bulk-len 3mb");
      client.call("CONFIG SET hz 10");
      assertThat(client.call("CONFIG REWRITE")).isEqualTo("OK");
    }

    settings.put("miso.redis.client-buffer", "2 MiB");
    try (TestNode node = TestNode.start(settings);
        TestClient subscriber = node.connect("shop");
        TestClient client = node.connect("shop");
        TestClient other = node.connect()) {
      subscriber.call("SUBSCRIBE __keyevent@0__:set");
      client.call("SET k 1");

      assertThat(subscriber.next()).isEqualTo("[message, __keyevent@0__:set, k]");
      assertThat(client.call("CONFIG GET hz proto-*"))
          .isEqualTo("[hz, 10, proto-max-bulk-len, 2097152]");
      assertThat(other.call("CONFIG GET notify-*")).isEqualTo("[notify-keyspace-events, ]");
    }
  }

  @Test
  void functionThatHasLeft_losesItsParametersAtTheLimit(@TempDir Path directory) {
    Map<String, Object> settings = new HashMap<>(TestNode.storage(directory, "async"));
    settings.put("miso.limits.functions", 2);
    for (String function : List.of("former", "current")) {
      try (TestNode node = TestNode.start(settings);
          TestClient lasting = node.connect();
          TestClient client = node.connect(function)) {
        lasting.call("CONFIG SET hz 11");

        assertThat(client.call("CONFIG SET hz 12")).isEqualTo("OK");
        assertThat(node.node().redisParameters())
            .extracting(FunctionState::getFunction)
            .containsExactly(function, "redis");
      }
    }
  }

  @Test
  void rewrite_failsWithoutStorage() {
    try (TestClient client = TestClient.isolated()) {
      assertThat(client.call("CONFIG REWRITE")).startsWith("ERR the node has no storage");
    }
  }
}
