package io.miso.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class WindowTest {
  private final AtomicInteger answered = new AtomicInteger();

  private CompletableFuture<Void> lateResponse() {
    return CompletableFuture.runAsync(
        answered::incrementAndGet, CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS));
  }

  @Test
  void send_limitsTheRequestsInFlight_andWaitsForAllResponses() throws Exception {
    new Window(4).send(50, number -> {
      assertThat(number - answered.get()).isLessThan(4);
      return lateResponse();
    });

    assertThat(answered).hasValue(50);
  }

  @Test
  void sendFor_endsAtTheTimeOrTheCount() throws Exception {
    assertThat(new Window(4).sendFor(Duration.ZERO, number -> lateResponse())).isOne();
    assertThat(new Window(4).sendFor(Duration.ofHours(1), 7, number -> lateResponse()))
        .isEqualTo(7);
  }

  @Test
  void error_endsTheRunWithItsCause() {
    RuntimeException refusal = new IllegalStateException("refused");

    assertThatThrownBy(() -> new Window(4)
            .sendFor(
                Duration.ofHours(1),
                number -> CompletableFuture.failedFuture(refusal).thenRun(() -> {})))
        .isInstanceOf(ExecutionException.class)
        .hasCause(refusal);
  }
}
