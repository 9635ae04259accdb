package io.miso.node.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.heap.Fullness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceRulesTest {
  private static final long MIB = 1 << 20;
  private static final long TOTAL = 10_000 * MIB;
  private static final Map<String, Long> SIZES =
      Map.of("large", 8_000 * MIB, "medium", 100 * MIB, "small", MIB);

  @Test
  void fillingDisk_refusesTheLargestFunctionFirst() {
    assertThat(refused(TOTAL, 1_100)).isEqualTo(Fullness.NONE);
    assertThat(refused(TOTAL, 1_000).only()).containsExactly("large");
    assertThat(refused(TOTAL, 200).only()).containsExactlyInAnyOrder("large", "medium");
    assertThat(refused(TOTAL, 70)).isEqualTo(Fullness.ALL);
  }

  @Test
  void fileSystemWithoutASize_refusesNothing() {
    assertThat(refused(0, 0)).isEqualTo(Fullness.NONE);
  }

  @Test
  void reserve_existsFromALowDiskUntilItIsExhausted(@TempDir Path directory) throws IOException {
    Reserve reserve = new Reserve(directory);
    Path file = directory.resolve("miso.reserve");

    reserve.adjust(new DiskSpace(TOTAL, 5_000 * MIB));
    assertThat(file).doesNotExist();
    reserve.adjust(new DiskSpace(8 * MIB, 5 * MIB));
    reserve.adjust(new DiskSpace(8 * MIB, 2 * MIB));
    assertThat(file).hasSize(MIB);
    reserve.adjust(new DiskSpace(8 * MIB, MIB));
    assertThat(file).doesNotExist();
  }

  private static Fullness refused(long totalBytes, long freeMib) {
    return new DiskSpace(totalBytes, freeMib * MIB)
        .refused(SIZES.keySet(), function -> SIZES.getOrDefault(function, 0L));
  }
}
