package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SessionThreadTest {
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
  private final SessionThread thread = SessionThread.start(events::add);

  @AfterEach
  void end() {
    thread.end();
  }

  @Test
  void everyTask_wakesTheThread() throws InterruptedException {
    for (int i = 0; i < 2_000; i++) {
      thread.executeUnlessEnded(() -> events.add(thread.isEntered()));
      assertThat(events.take()).isEqualTo(true);
    }
  }

  @Test
  void taskThatRacesWithTheEnd_runsIfItWasAccepted() {
    AtomicInteger ran = new AtomicInteger();
    int accepted = 0;
    thread.end();
    while (accepted < 100_000 && thread.tryExecute(ran::incrementAndGet)) {
      accepted++;
    }
    thread.awaitEnd(Duration.ofMinutes(1));

    assertThat(thread.tryExecute(ran::incrementAndGet)).isFalse();
    assertThat(ran).hasValue(accepted);
  }

  @Test
  void dueTimer_runsDespiteEndlessTasksAndALaterTimer() throws InterruptedException {
    keepBusy();
    thread.schedule(() -> events.add("never"), ChronoUnit.FOREVER.getDuration());
    thread.schedule(() -> events.add("due"), Duration.ZERO);

    assertThat(events.take()).isEqualTo("due");
  }

  @Test
  void failedTask_isReported_andTheNextOneRuns() throws InterruptedException {
    Error failure = new NoSuchMethodError();
    thread.executeUnlessEnded(() -> {
      throw failure;
    });
    thread.executeUnlessEnded(() -> events.add("next"));

    assertThat(events.take()).isSameAs(failure);
    assertThat(events.take()).isEqualTo("next");
  }

  private void keepBusy() {
    thread.executeUnlessEnded(this::keepBusy);
  }
}
