package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * On two cores the common pool has one thread, and {@code CompletableFuture} then starts one for each asynchronous step, unless a flag of the
 * JVM says otherwise. Who embeds a node has no such flag.
 */
final class CommonPoolTest {
  private static final int OPERATIONS = 1000;

  private static final TwoNodes NODES = new TwoNodes();

  @AfterAll
  static void stop() {
    NODES.close();
  }

  @Test
  void embeddedOperations_andTheirReplication_needNoCommonPool() throws Exception {
    assertNeedNoCommonPool(Pair.acquainted(
        EmbeddedMiso.of(NODES.here(), "embedded", "one"),
        EmbeddedMiso.of(NODES.there(), "embedded", "other")));
  }

  @Test
  void operationsOverADaemon_needNoCommonPool() throws Exception {
    assertNeedNoCommonPool(Pair.acquainted(remote(NODES.here()), remote(NODES.there())));
  }

  @Test
  void whatNeedsTheCommonPool_waitsWhileItIsBusy() throws Exception {
    AtomicReference<CompletableFuture<Void>> step = new AtomicReference<>();
    whileThePoolIsBusy(() -> {
      step.set(CompletableFuture.runAsync(() -> {}));

      assertThat(step.get()).isNotDone();
    });

    assertThat(step.get()).succeedsWithin(Duration.ofMinutes(1));
  }

  private static void assertNeedNoCommonPool(Pair pair) throws Exception {
    PNCounter counter = pair.objectHere().getPNCounter("sum");
    whileThePoolIsBusy(() -> {
      for (int i = 1; i <= OPERATIONS; i++) {
        assertThat(counter.add(1)).isEqualTo(i);
        assertThat(counter.getValue()).isEqualTo(i);
        if (i % 10 == 0) {
          pair.syncHere();
        }
      }
    });
    pair.close();
  }

  private static Miso remote(MisoNode node) {
    return Clients.of(node.port(), "remote").connect();
  }

  /** All threads of the common pool wait meanwhile, and so does every task that is given to it. */
  private static void whileThePoolIsBusy(Runnable work) throws InterruptedException {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch busy = new CountDownLatch(threads);
    CountDownLatch end = new CountDownLatch(1);
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(() -> {
        busy.countDown();
        await(end);
      });
    }
    busy.await();
    try {
      work.run();
    } finally {
      end.countDown();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
