package io.miso.bench.sites;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StalenessTest {
  /** Write 2 has timed out, and the reply to write 4 has overtaken that to write 3. */
  private final Staleness staleness = new Staleness(
      List.of(new Served(0, 0, 10, 1), new Served(0, 0, 35, 3), new Served(0, 0, 30, 4)));

  @ParameterizedTest
  @CsvSource({"5, 0, 0", "100, 0, 90", "20, 1, 0", "100, 1, 70", "100, 4, 0"})
  void read_isAsStaleAsTheOldestAcknowledgedWriteThatItMisses(
      double sentMs, long count, double expectedMs) {
    assertThat(staleness.millis(new Served(0, sentMs, sentMs + 50, count))).isEqualTo(expectedMs);
  }
}
