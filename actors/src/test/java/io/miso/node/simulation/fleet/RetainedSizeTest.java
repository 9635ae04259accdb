package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class RetainedSizeTest {
  private static final int MEGABYTE = 1 << 20;

  @Test
  void size_countsWhatIsReachableOnce_andNotTheDisk() throws IOException {
    byte[] shared = new byte[MEGABYTE];
    MemoryDisk disk = new MemoryDisk();
    disk.mount().commit(Map.of(1L, new byte[MEGABYTE]), List.of());
    Predicate<Object> lambda = Predicate.isEqual(Optional.of(new char[MEGABYTE / 2]));

    long size = new RetainedSize().of(List.of(shared, new Object[] {shared, null}, disk, lambda));

    assertThat(size).isBetween(2L * MEGABYTE, 2L * MEGABYTE + 1_000);
  }
}
