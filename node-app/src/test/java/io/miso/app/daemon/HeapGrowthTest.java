package io.miso.app.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapGrowthTest {
  @ParameterizedTest
  @CsvSource({"70, 45, 0", "120, 45, 55", "70, 120, 55", "0, 45, 55"})
  void heapGrows_unlessItsLiveDataIsKnownToBeSmall(long survivedMb, long dataMb, String ratio) {
    assertThat(HeapGrowth.freeRatio(survivedMb << 20, dataMb << 20, 200 << 20)).isEqualTo(ratio);
  }
}
