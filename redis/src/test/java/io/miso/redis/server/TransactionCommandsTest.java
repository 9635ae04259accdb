package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TransactionCommandsTest {

  private final String function = TestNode.newFunction();
  private final TestClient redis = TestNode.shared().connect(function);

  @AfterEach
  void disconnect() {
    redis.close();
  }

  @Test
  void exec_returnsTheRepliesOfTheQueuedCommands() {
    assertThat(redis.call("MULTI")).isEqualTo("OK");
    assertThat(redis.call("PING")).isEqualTo("QUEUED");
    assertThat(redis.call("SELECT 16")).isEqualTo("QUEUED");

    assertThat(redis.call("EXEC")).isEqualTo("[PONG, ERR DB index is out of range]");
    assertThat(redis.call("EXEC")).isEqualTo("ERR EXEC without MULTI");
  }
}
