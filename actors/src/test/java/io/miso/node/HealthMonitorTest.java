package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.actor.EventLoops;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HealthMonitorTest {

  @Test
  void stall_isReportedOnceAtTheLimit_andEndsWhenTheExecutorRuns() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    StallDetector detector = new StallDetector("the executor", tasks::add, () -> "Why.");
    try (RecordedLog log = new RecordedLog()) {
      for (int stalls = 1; stalls <= 2; stalls++) {
        for (int i = stalls == 1 ? 0 : 1; i < StallDetector.MAX_CHECKS; i++) {
          detector.check();
        }
        assertThat(detector.stall()).isEmpty();

        detector.check();
        assertThat(detector.stall()).contains("the executor has been stuck for at least 20 s");
        detector.check();
        assertThat(log.about("20 s. Why.")).hasSize(stalls);
        assertThat(tasks).hasSize(1);

        tasks.remove().run();
        detector.check();
        assertThat(detector.stall()).isEmpty();
      }
    }
  }

  @Test
  void stuckLoop_failsBothProbes_andTheLogShowsWhere() {
    MisoNode node =
        MisoNode.start(TestNodes.settings("grpc.port = 0\ndiscovery.methods = [config]"));
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (RecordedLog log = new RecordedLog()) {
      node.firstRound().toCompletableFuture().join();
      assertThat(node.livenessFailure()).isEmpty();
      assertThat(node.readinessFailure()).isEmpty();
      EventLoops.of(node.system()).sockets(0).execute(() -> occupy(entered, released));
      entered.join();

      for (int i = 0; i <= StallDetector.MAX_CHECKS; i++) {
        node.checkHealth();
      }

      assertThat(node.livenessFailure()).contains("event loop 0 has been stuck for at least 20 s");
      assertThat(node.readinessFailure()).isEqualTo(node.livenessFailure());
      assertThat(log.about("event loop 0")).singleElement().asString().contains("Test.occupy");
    } finally {
      released.complete(true);
      node.close();
    }
    assertThat(node.readinessFailure()).contains("the node is shutting down");
  }

  private static void occupy(
      CompletableFuture<Boolean> entered, CompletableFuture<Boolean> released) {
    entered.complete(true);
    released.join();
  }
}
