package io.miso.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ExactTimersTest {
  @Test
  void timerThatIsCompletedOrCancelled_doesNotRun() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletableFuture<Void> first = ExactTimers.after(0, TimeUnit.MILLISECONDS, gate::join);
    ExactTimers.after(0, TimeUnit.MILLISECONDS, () -> ran.add("completed")).complete(null);
    ExactTimers.after(0, TimeUnit.MILLISECONDS, () -> ran.add("cancelled")).cancel(false);
    gate.complete(null);

    ExactTimers.after(1, TimeUnit.MILLISECONDS, () -> ran.add("last")).get(1, TimeUnit.MINUTES);

    assertThat(first).isCompleted();
    assertThat(ran).containsExactly("last");
  }
}
