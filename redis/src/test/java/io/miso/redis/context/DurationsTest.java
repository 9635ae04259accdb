package io.miso.redis.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DurationsTest {

  @Test
  void counts_areCumulative_atPowersOfTwo() {
    Durations durations = new Durations();
    LongStream.of(0, 1, 3, 4, 5_000_000).forEach(durations::add);

    assertThat(durations.cumulativeCounts())
        .containsExactly(entry(1L, 2L), entry(4L, 4L), entry(1L << 23, 5L));
    assertThat(durations.percentile(50)).isEqualTo(3);
    assertThat(durations.total()).isEqualTo(5_000_008);
  }
}
