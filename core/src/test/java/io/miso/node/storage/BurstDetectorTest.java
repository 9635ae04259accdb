package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BurstDetectorTest {
  @ParameterizedTest
  @CsvSource({"0, 0", "400, 0", "500, 10", "1000, 20"})
  void onlyFastGrowth_isABurst(int addedPerCommit, int expectedSigns) {
    BurstDetector detector = new BurstDetector();
    int signs = 0;
    for (long nowMs = 0; nowMs < 10_000; nowMs += 20) {
      signs += detector.committed(addedPerCommit, nowMs) ? 1 : 0;
    }

    assertThat(signs).isEqualTo(expectedSigns);
  }
}
