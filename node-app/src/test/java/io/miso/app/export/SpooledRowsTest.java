package io.miso.app.export;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SpooledRowsTest {
  @Test
  void rowsOfSeveralPages_comeBack_alsoIfReadsComeBetweenAdditions() {
    try (SpooledRows rows = new SpooledRows()) {
      for (byte i = 0; i < 50; i++) {
        rows.add(List.of(new byte[] {i}, new byte[100_000]));
        assertThat(rows.get(i / 2).get(0)).containsExactly(i / 2);
      }

      assertThat(rows).hasSize(50);
      for (byte i = 0; i < 50; i++) {
        assertThat(rows.get(i)).containsExactly(new byte[] {i}, new byte[100_000]);
      }
    }
  }
}
