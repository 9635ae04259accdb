package io.miso.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FetchBatchTest {

  @Test
  void oneTask_startsAllFetches_andThenFlushesEachPeerOnce() {
    List<Runnable> tasks = new ArrayList<>();
    List<String> steps = new ArrayList<>();
    Runnable flush = () -> steps.add("flush");
    FetchBatch batch = new FetchBatch(tasks::add);

    batch.add(() -> steps.add("a"), List.of(flush));
    batch.add(() -> steps.add("b"), List.of(flush));
    assertThat(steps).isEmpty();
    tasks.remove(0).run();
    batch.add(() -> steps.add("c"), List.of(flush));
    tasks.remove(0).run();

    assertThat(steps).containsExactly("a", "b", "flush", "c", "flush");
    assertThat(tasks).isEmpty();
  }
}
