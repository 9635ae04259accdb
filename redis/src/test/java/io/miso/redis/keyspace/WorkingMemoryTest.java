package io.miso.redis.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.page.PageLimits;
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
  void commandThatHoldsTooManyStoredElements_discardsItsTransaction() {
    int bytes = 1 << 16;
    try (TestClient redis = TestClient.isolated()) {
      redis.call("XADD", "s", "1-1", "f", "x".repeat(bytes));
      redis.call("XGROUP", "CREATE", "s", "g", "0");
      redis.call("MULTI");
      redis.call("SET", "k", "v");
      redis.call(
          ("XCLAIM s g c 0 " + "1-1 ".repeat((int) (PageLimits.DECODED_BYTES / bytes)) + "FORCE")
              .split(" ", -1));

      assertThat(redis.call("EXEC")).startsWith("EXECABORT").contains("too many elements");
      assertThat(redis.call("EXISTS", "k")).isEqualTo("0");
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
