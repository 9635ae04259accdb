package io.miso.surroundings;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessUsageTest {
  private static final String STATUS = "Name:\tjava\nVmHWM:\t  9 kB\nVmRSS:\t  2048 kB\n";

  @Test
  void timesAreFoundAfterAnyProgramName() {
    assertThat(ProcessUsage.parse("7 (a) b (c) S 1 7 7 0 -1 4 9 0 0 0 150 25 0 0 20\n", STATUS))
        .hasValue(new ProcessUsage(Duration.ofMillis(1500), Duration.ofMillis(250), 2 << 20));
  }

  @Test
  void incompleteFilesGiveNothing() {
    assertThat(ProcessUsage.parse("7 (java) S 1\n", STATUS)).isEmpty();
  }
}
