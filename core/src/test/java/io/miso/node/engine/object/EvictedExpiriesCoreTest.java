package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.expiry.EvictedExpiries;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EvictedExpiriesCoreTest {
  private final TestEngine node = TestEngine.withDisk(
      "limits.crdts-per-object = 100000, replication.tombstone-retention = 8 s");

  EvictedExpiriesCoreTest() throws IOException {}

  @Test
  void manyPages_expireWithoutAPause() throws IOException {
    int count = 4 * EvictedExpiries.PAGE;
    for (int i = 0; i < count; i++) {
      add("n" + i, 100_000);
    }
    node.evict(counter("n0"));
    assertThat(node.objects.table().count("f")).isEqualTo(count);

    passSeconds(11);

    assertThat(IntStream.range(0, count).mapToObj(i -> node.engine.lifeCycle(counter("n" + i))))
        .doesNotContain(LifeCycle.EVICTED, LifeCycle.PASSIVATED);
  }

  private void add(String name, long ttlMs) {
    node.apply(
        counter(name),
        new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(ttlMs, true)));
  }

  private void passSeconds(int seconds) throws IOException {
    for (int i = 0; i < seconds; i++) {
      node.time.passes(1_000);
      node.commit();
    }
  }
}
