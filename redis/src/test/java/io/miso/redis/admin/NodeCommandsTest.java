package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeCommandsTest {

  @Test
  void save_succeedsOnlyWithStorage(@TempDir Path directory) {
    try (TestNode node = TestNode.start(TestNode.storage(directory, "async"));
        TestClient stored = node.connect();
        TestClient inMemory = TestClient.isolated()) {
      stored.call("SET k v");

      assertThat(stored.call("SAVE")).isEqualTo("OK");
      assertThat(inMemory.call("SAVE")).startsWith("ERR the node has no storage");
    }
  }

  @Test
  void shutdown_isRefused_andNeitherCommandCanBeQueued() {
    try (TestClient client = TestClient.isolated()) {
      assertThat(client.call("SHUTDOWN NOSAVE")).startsWith("ERR").contains("SIGTERM");

      client.call("MULTI");
      assertThat(client.call("SAVE")).contains("not allowed inside a transaction");
      assertThat(client.call("SHUTDOWN")).contains("not allowed inside a transaction");
    }
  }
}
