package io.miso.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.bench.load.LoadDriver.Backlog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class LoadDriverTest {
  private static final long MILLI = 1_000_000;

  private final FakeTimer timer = new FakeTimer();

  private List<Long> dueMillis(Backlog backlog, long requestMillis) {
    List<Long> due = new ArrayList<>();
    long sent = new LoadDriver(2, 10, Duration.ofSeconds(1))
        .runCaller(
            1,
            time -> {
              due.add(time / MILLI);
              timer.advance(requestMillis * MILLI);
            },
            backlog,
            timer);
    assertThat(sent).isEqualTo(due.size());
    return due;
  }

  @Test
  void callers_shareTheRate() {
    assertThat(dueMillis(Backlog.DROP, 1)).containsExactly(100L, 300L, 500L, 700L, 900L);
  }

  @Test
  void backlog_canBeDroppedAtTheEnd() {
    assertThat(dueMillis(Backlog.DROP, 500)).containsExactly(100L, 300L);
  }

  @Test
  void backlog_canBeSentAfterTheEnd() {
    assertThat(dueMillis(Backlog.SEND, 500)).containsExactly(100L, 300L, 500L, 700L, 900L);
  }

  @Test
  void failedRequest_failsTheRun() {
    RuntimeException refusal = new IllegalStateException("refused");

    assertThatThrownBy(() -> new LoadDriver(2, 0, Duration.ofMinutes(1)).run(caller -> () -> {
          throw refusal;
        }))
        .isInstanceOf(ExecutionException.class)
        .hasCause(refusal);
  }
}
