package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CommitAlarmTest {
  private record Timer(long dueMs, Runnable action, CompletableFuture<Void> ended) {}

  private final List<Timer> timers = new ArrayList<>();
  private final List<Long> rungMs = new ArrayList<>();
  private long nowMs;

  private final CommitAlarm alarm = new CommitAlarm(
      new NodeClock() {
        @Override
        public long millis() {
          return nowMs;
        }

        @Override
        public CompletableFuture<Void> after(long delayMs, Runnable action) {
          Timer timer = new Timer(nowMs + delayMs, action, new CompletableFuture<>());
          timers.add(timer);
          return timer.ended();
        }
      },
      () -> rungMs.add(nowMs));

  @Test
  void earliestDeadline_ringsOnce() {
    alarm.setAtLatest(25);
    alarm.setAtLatest(10);
    alarm.setAtLatest(20);
    runUntil(100);

    assertThat(rungMs).containsExactly(10L);
  }

  @Test
  void laterDeadline_reusesTheTimerOfAClearedOne() {
    alarm.setAtLatest(25);
    runUntil(20);
    alarm.clear();
    alarm.setAtLatest(45);
    assertThat(timers).hasSize(1);

    runUntil(100);
    assertThat(rungMs).containsExactly(45L);
  }

  @Test
  void clearedDeadline_doesNotRing_andTheNextOneDoes() {
    alarm.setAtLatest(25);
    alarm.clear();
    runUntil(30);
    alarm.setAtLatest(55);
    runUntil(100);

    assertThat(rungMs).containsExactly(55L);
  }

  @Test
  void stoppedAlarm_startsNoTimer() {
    alarm.stop();
    alarm.setAtLatest(25);

    assertThat(timers).isEmpty();
  }

  private void runUntil(long endMs) {
    for (; nowMs < endMs; nowMs++) {
      for (Timer timer : List.copyOf(timers)) {
        if (timer.dueMs() == nowMs && timer.ended().complete(null)) {
          timer.action().run();
        }
      }
    }
  }
}
