package io.miso.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CallerThreadsTest {
  @Test
  void failedCaller_isReportedAfterTheOthersHaveEnded() {
    CountDownLatch otherHasStarted = new CountDownLatch(1);
    AtomicBoolean otherHasEnded = new AtomicBoolean();
    RuntimeException refusal = new IllegalStateException("refused");

    CallerThreads<Integer> callers = CallerThreads.start(2, caller -> {
      if (caller == 0) {
        otherHasStarted.await();
        throw refusal;
      }
      try {
        otherHasStarted.countDown();
        Thread.sleep(Long.MAX_VALUE);
      } catch (InterruptedException e) {
        Thread.sleep(50);
        otherHasEnded.set(true);
      }
      return caller;
    });

    assertThatThrownBy(callers::await).hasCause(refusal);
    assertThat(otherHasEnded).isTrue();
  }
}
