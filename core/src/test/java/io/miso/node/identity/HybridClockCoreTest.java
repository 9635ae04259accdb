package io.miso.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HybridClockCoreTest {
  private static final Duration SKEW = Duration.ofSeconds(1);

  private final AtomicLong millis = new AtomicLong(1_000);
  private final HybridClock clock =
      new HybridClock(millis::get, SKEW, 0, HybridClock.HighWater.IN_MEMORY);

  @Test
  void stamps_riseWithinOneMillisecondAndWhereTheClockIsSetBack() {
    long first = clock.next();
    long second = clock.next();
    millis.set(10);
    long third = clock.next();
    millis.set(2_000);
    long fourth = clock.next();

    assertThat(List.of(first, second, third, fourth)).isSorted().doesNotHaveDuplicates();
    assertThat(fourth).isEqualTo(2_000L << 16);
  }

  @Test
  void stampOfAnother_isFollowedUpToTheSkew() {
    long within = 2_000L << 16;
    clock.follow(within);
    assertThat(clock.next()).isEqualTo(within + 1);

    clock.follow(Long.MAX_VALUE);
    assertThat(clock.next()).isEqualTo(within + 2);
  }

  @Test
  void laterLife_beginsAboveWhatWasReserved() {
    List<Long> asked = new ArrayList<>();
    HybridClock.HighWater ahead = stamp -> {
      asked.add(stamp);
      return stamp + 100;
    };
    HybridClock first = new HybridClock(millis::get, SKEW, 0, ahead);
    long last = 0;
    for (int i = 0; i < 150; i++) {
      last = first.next();
    }
    assertThat(asked).hasSize(2);
    long reserved = asked.get(1) + 100;
    assertThat(reserved).isGreaterThanOrEqualTo(last);

    millis.set(0);
    HybridClock second = new HybridClock(millis::get, SKEW, reserved, ahead);
    assertThat(second.next()).isGreaterThan(last);
  }

  @Test
  void clockThatWasAhead_returnsToTheCorrectedTime_andStoresIt() {
    AtomicLong stored = new AtomicLong(9_000_000L << 16);
    HybridClock restarted = new HybridClock(
        millis::get, SKEW, stored.get(), stamp -> stored.updateAndGet(old -> stamp));
    assertThat(restarted.next() >> 16).isEqualTo(1_000);

    millis.set(9_000_000);
    assertThat(restarted.next() >> 16).isEqualTo(9_000_000);
    millis.set(2_000);
    assertThat(restarted.next() >> 16).isEqualTo(2_000).isEqualTo(stored.get() >> 16);
  }

  @Test
  void staleTimeOfACaller_doesNotSetTheClockBack() {
    millis.set(5_000);
    long first = clock.next();
    assertThat(clock.next(1_000)).isEqualTo(first + 1);
  }
}
