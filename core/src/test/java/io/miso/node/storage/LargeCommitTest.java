package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("counts memory of the whole process")
final class LargeCommitTest {
  @Test
  void largeCommit_isWhole_andLeavesLittleBesideTheHeap(@TempDir Path directory)
      throws IOException {
    Random random = new Random(1);
    Map<Long, byte[]> written = new TreeMap<>();
    for (long number = 0; number < 8_000; number++) {
      random.nextBytes(written.computeIfAbsent(number, any -> new byte[1_000]));
    }
    try (Disk disk = MvDisk.open(directory)) {
      long before = besideTheHeap();
      disk.commit(written, List.of());
      assertThat(besideTheHeap() - before).isLessThan(1_000_000);
    }

    Map<Long, byte[]> read = new TreeMap<>();
    try (Disk disk = MvDisk.open(directory)) {
      disk.read(read::put);
    }
    assertThat(read).hasSameSizeAs(written).containsAllEntriesOf(written);
  }

  private static long besideTheHeap() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
