package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RecursionTest {
  @Test
  void loop_isNeverDeep() {
    onFreshThread(recursion -> assertThat(deepCallsOfALoop(recursion)).isZero());
  }

  @Test
  void recursion_isDetected_eachTimeAfterTheStackUnwound() {
    onFreshThread(recursion -> {
      for (int round = 0; round < 3; round++) {
        assertThat(depthAtDetection(recursion, 0)).isLessThan(1_000);
        recursion.unwound();
      }
    });
  }

  @Test
  void loopAfterARecursion_isTakenForDeepOnlyOnce() {
    onFreshThread(recursion -> {
      assertThat(depthAtDetection(recursion, 0)).isPositive();
      recursion.unwound();
      assertThat(deepCallsOfALoop(recursion)).isEqualTo(1);
      recursion.unwound();
      assertThat(deepCallsOfALoop(recursion)).isZero();
    });
  }

  private static long deepCallsOfALoop(Recursion recursion) {
    return IntStream.range(0, 2_000).filter(call -> recursion.isDeep()).count();
  }

  private static int depthAtDetection(Recursion recursion, int depth) {
    return recursion.isDeep() ? depth : depthAtDetection(recursion, depth + 1);
  }

  private static void onFreshThread(Consumer<Recursion> test) {
    CompletableFuture.runAsync(
            () -> test.accept(Recursion.ofThisThread()), task -> new Thread(task).start())
        .join();
  }
}
