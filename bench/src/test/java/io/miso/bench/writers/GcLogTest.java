package io.miso.bench.writers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.miso.bench.comparison.MeasuredProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GcLogTest {
  private static final int KILOBYTES = 1_000_000;

  @TempDir
  private Path directory;

  /** Allocates arrays of 1 KiB, and keeps every tenth until it is old. */
  static final class Program {
    private static final byte[][] KEPT = new byte[20_000][];

    private Program() {}

    public static void main(String[] none) {
      for (int i = 0; i < KILOBYTES; i++) {
        KEPT[i / 10 % KEPT.length] = new byte[1_008];
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "G1"})
  void volume_isThatOfTheProgram_althoughTheOldGenerationIsCollectedToo(String collector)
      throws Exception {
    GcLog log = new GcLog(directory.resolve("gc.log"));
    MeasuredProcess.output(MeasuredProcess.java(
        List.of(
            "-XX:+Use" + collector + "GC",
            "-Xmx64m",
            "-Xmn8m",
            "-XX:MaxTenuringThreshold=1",
            log.javaOption()),
        Program.class));

    GcLog.Volume volume = GcLog.sum(log.pauses());

    assertThat(Files.readString(log.file())).containsPattern("Pause (Full|Remark)");
    assertThat(volume.allocated()).isCloseTo(KILOBYTES * 1024.0, withinPercentage(3));
    assertThat(volume.promoted()).isCloseTo(KILOBYTES * 102.4, withinPercentage(5));
  }

  @Test
  void period_isExtrapolatedFromItsPauses_andMixedCollectionsCountOnlyForAllocation()
      throws Exception {
    GcLog log = new GcLog(Files.writeString(directory.resolve("gc.log"), """
        [0ms] Using G1
        [1000ms] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 90M->50M(99M) 1ms
        [1500ms] GC(1) Pause Remark 55M->35M(99M) 1ms
        [2000ms] GC(2) Old PLAB allocation: allocated: 9000B, unused: 8000B, used: 1000B, undo waste: 0B
        [2000ms] GC(2) Pause Young (Prepare Mixed) (G1 Evacuation Pause) 40M->30M(99M) 1ms
        [3000ms] GC(3) Old PLAB allocation: allocated: 9000B, unused: 0B, used: 9000B, undo waste: 0B
        [3000ms] GC(3) Pause Young (Mixed) (G1 Evacuation Pause) 40M->10M(99M) 1ms
        """));

    assertThat(log.between(500, 3500)).isEqualTo(new GcLog.Volume(30 << 20, 3000));
    assertThat(log.between(2500, 3500).allocated()).isNaN();
  }
}
