package io.miso.redis.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.TestClient;
import io.miso.redis.resp.RedisException;
import org.junit.jupiter.api.Test;

final class WorkingMemoryTest {

  @Test
  void commandWithMoreArgumentsThanTheHeapAllows_isRefused() {
    int keys = (int) WorkingMemory.MAX_ARGUMENTS;
    try (TestClient redis = TestClient.isolated()) {
      redis.sendRaw("*" + (keys + 1) + "\r\n$4\r\nMGET\r\n" + "$0\r\n\r\n".repeat(keys));

      assertThat(redis.next()).matches("ERR the command has more than \\d+ arguments.*");
      assertThat(redis.call("PING")).isEqualTo("PONG");
    }
  }

  @Test
  void reservations_addUp() {
    WorkingMemory memory = new WorkingMemory();
    long tenthOfHeap = Runtime.getRuntime().maxMemory() / 10;
    memory.reserve(2, tenthOfHeap);

    assertThatThrownBy(() -> memory.reserve(1, tenthOfHeap)).isInstanceOf(RedisException.class);
  }
}
