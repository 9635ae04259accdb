package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SingleFileStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store keeps its records when the 26-bit ids of its commits wrap. */
final class ChunkIdsTest {
  private static final long HOT = 1_000_000;
  private static final int EARLY_COMMITS = 30;

  private final Map<Long, Integer> expectedSizes = new TreeMap<>();

  @TempDir
  private Path directory;

  @Test
  void recordsOfEarlyCommits_surviveARestartAfterEachCommitOfTheNextCycle() throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      for (int i = 0; i < EARLY_COMMITS; i++) {
        write(disk, i % 3 == 0 ? i : HOT, 5_000);
      }
    }
    skipToTheEndOfTheCycle();

    commitAcrossTheWrap();
  }

  @Test
  void deadChunkAtTheEndOfTheFile_isNotTakenForTheLiveChunkWithItsId() throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      write(disk, HOT, 2_000_000);
      for (int i = 0; i < 5; i++) {
        write(disk, HOT, 2_000_000 + i);
      }
      write(disk, HOT, 2_100_000);
      for (int i = 0; i < 5; i++) {
        write(disk, HOT, 10);
      }
    }
    skipToTheEndOfTheCycle();

    commitAcrossTheWrap();
  }

  @Test
  void counterOfANodeThatNeverRestarts_staysInItsSecondCycle() {
    SingleFileStore file = new SingleFileStore(Map.of());
    for (int cycle : new int[] {0, 1, 2}) {
      ChunkIds.COUNTER.set(file, cycle * ChunkIds.CYCLE + 7);
      ChunkIds.preventOverflow(file);
      assertThat((int) ChunkIds.COUNTER.get(file))
          .isEqualTo(Math.min(cycle, 1) * ChunkIds.CYCLE + 7);
    }
  }

  private void commitAcrossTheWrap() throws IOException {
    for (int i = 0; i < EARLY_COMMITS + 10; i++) {
      try (MvDisk disk = MvDisk.open(directory)) {
        Map<Long, Integer> sizes = new TreeMap<>();
        disk.read((number, record) -> sizes.put(number, record.length));
        assertThat(sizes).as("after %d commits", i).isEqualTo(expectedSizes);
        write(disk, 2 * HOT + i, 5_000);
      }
    }
  }

  private void write(MvDisk disk, long number, int bytes) throws IOException {
    byte[] record = new byte[bytes];
    Arrays.fill(record, (byte) number);
    disk.commit(Map.of(number, record), List.of());
    expectedSizes.put(number, bytes);
  }

  /** Makes one commit with a high id, in place of 67 million. */
  private void skipToTheEndOfTheCycle() {
    int skipped = Chunk.MAX_ID - 4;
    SingleFileStore file = new SingleFileStore(Map.of()) {
      @Override
      protected void readStoreHeader(boolean recoveryMode) {
        super.readStoreHeader(recoveryMode);
        ChunkIds.COUNTER.set(this, skipped);
        // The next commit looks up its predecessor by the counter, and has to write the header.
        getChunks().put(skipped, lastChunk);
        storeHeader.put("clean", 1);
      }

      @Override
      protected void shrinkStoreIfPossible(int minPercent) {}
    };
    file.open(directory.resolve("miso.store").toString(), false, null);
    MVStore store =
        new MVStore.Builder().adoptFileStore(file).autoCommitDisabled().open();
    store.<String, String>openMap("skipped").put("commits", "many");
    store.commit();
    store.closeImmediately();
  }
}
