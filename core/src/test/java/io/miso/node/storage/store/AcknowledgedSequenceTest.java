package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link FileSystemFaultsTest} shows that the syncs reach the operating system. */
final class AcknowledgedSequenceTest {
  private static final int PAGE_BYTES = 4096;

  private final ManualScheduler scheduler = new ManualScheduler();

  @TempDir
  private Path directory;

  @Test
  void batches_shareOneSync_andAnIdleStoreHasNoTimer() throws IOException {
    try (AcknowledgedSequence sequence = AcknowledgedSequence.open(directory, scheduler)) {
      assertThat(scheduler.delaysMs()).isEmpty();
      for (int number = 1; number <= 100; number++) {
        sequence.set(number);
        assertThat(AcknowledgedSequence.read(directory)).isEqualTo(number);
      }
      assertThat(scheduler.delaysMs()).containsExactly(1_000L);

      scheduler.runAll();
      sequence.set(100);

      assertThat(scheduler.delaysMs()).isEmpty();
    }
  }

  @Test
  void destroyedUnsyncedPages_leaveTheSyncedNumber(@TempDir Path crashed) throws IOException {
    AcknowledgedSequence.create(directory, 10);
    try (AcknowledgedSequence sequence = AcknowledgedSequence.open(directory, scheduler)) {
      for (int synced = 10; synced < 50; synced += 10) {
        byte[] before = Files.readAllBytes(fileIn(directory));
        sequence.set(synced + 5);
        sequence.set(synced + 10);

        Files.write(fileIn(crashed), zeroChangedPages(before));

        assertThat(AcknowledgedSequence.read(crashed)).isEqualTo(synced);
        scheduler.runAll();
      }
    }
  }

  @Test
  void fileWithOneSlot_keepsItsNumber() throws IOException {
    Files.write(
        fileIn(directory), ByteBuffer.allocate(16).putLong(7).putLong(~7L).array());

    AcknowledgedSequence.open(directory, scheduler).close();

    assertThat(AcknowledgedSequence.read(directory)).isEqualTo(7);
  }

  private byte[] zeroChangedPages(byte[] before) throws IOException {
    byte[] bytes = Files.readAllBytes(fileIn(directory));
    for (int from = 0; from < bytes.length; from += PAGE_BYTES) {
      int to = Math.min(bytes.length, from + PAGE_BYTES);
      if (!Arrays.equals(bytes, from, to, before, from, to)) {
        Arrays.fill(bytes, from, to, (byte) 0);
      }
    }
    return bytes;
  }

  private static Path fileIn(Path store) {
    return store.resolve("acknowledged");
  }
}
