package io.miso.redis.keyspace;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.resp.RedisException;
import org.junit.jupiter.api.Test;

final class WorkingMemoryTest {

  @Test
  void reservations_addUp() {
    WorkingMemory memory = new WorkingMemory();
    long tenthOfHeap = Runtime.getRuntime().maxMemory() / 10;
    memory.reserve(2, tenthOfHeap);

    assertThatThrownBy(() -> memory.reserve(1, tenthOfHeap)).isInstanceOf(RedisException.class);
  }
}
