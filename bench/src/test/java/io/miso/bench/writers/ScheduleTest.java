package io.miso.bench.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.bench.load.FakeTimer;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.exceptions.JedisDataException;

final class ScheduleTest {
  private static final long MILLI = 1_000_000;

  private final FakeTimer timer = new FakeTimer();

  @Test
  void stall_countsForEveryRequestThatWasDueDuringIt() {
    Tally tally = new Schedule(1, 100, 1, 1, 3)
        .run(0, () -> timer.advance(timer.now() == 0 ? 1_000 * MILLI : 0), timer);

    assertThat(tally.cold.getTotalCount()).isEqualTo(100);
    assertThat(tally.cold.getValueAtPercentile(50) / MILLI).isEqualTo(500);
    assertThat(tally.warm.getTotalCount()).isEqualTo(200);
    assertThat(tally.warm.getMaxValue()).isZero();
  }

  @Test
  void refusedRequests_areNoThroughput() {
    Runnable refused = () -> {
      timer.advance(100 * MILLI);
      throw new JedisDataException("OOM");
    };
    Tally tally = new Schedule(1, 0, 1, 0, 1).run(0, refused, timer);

    assertThat(tally.warm.getTotalCount()).isZero();
    assertThat(tally.errors).isEqualTo(10);
    assertThat(tally.sampleError).isEqualTo("OOM");
  }
}
