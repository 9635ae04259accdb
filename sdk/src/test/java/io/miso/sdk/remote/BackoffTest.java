package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.remote.Connection.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {

  private static final long SEED = 7;
  private static final Duration LONGEST = Duration.ofSeconds(3);

  private final Backoff backoff = new Backoff(Duration.ofMillis(50), new SplittableRandom(SEED));

  @Test
  void pauses_addLittleToAnOutage_andAreSpreadBelowTheCap() {
    List<Duration> pauses =
        IntStream.range(0, 100).mapToObj(i -> backoff.next(LONGEST)).toList();

    Duration outage = Duration.ZERO;
    for (Duration pause : pauses) {
      assertThat(pause).isBetween(Duration.ofMillis(25), outage.dividedBy(5).plusMillis(50));
      outage = outage.plus(pause);
    }
    assertThat(pauses.subList(50, 100))
        .doesNotHaveDuplicates()
        .allSatisfy(pause -> assertThat(pause).isBetween(LONGEST.dividedBy(2), LONGEST));
  }

  @Test
  void reset_beginsWithTheShortestPauseAgain() {
    IntStream.range(0, 10).forEach(i -> backoff.next(LONGEST));
    backoff.reset();

    assertThat(backoff.next(LONGEST)).isLessThanOrEqualTo(Duration.ofMillis(50));
  }
}
