package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miso.node.RecordedLog;
import io.miso.node.SeededCases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MvDiskTest {
  private static final long MANY = 40_000;
  private static final int RECORD_BYTES = 150;
  private static final int SMALL_BYTES = 256 << 10;

  @TempDir
  private Path directory;

  @Test
  void newDirectory_isMade_andHoldsNothing() throws IOException {
    directory = directory.resolve("a/b");
    assertThat(reopened()).isEmpty();
    assertThat(reopened()).isEmpty();
  }

  @Test
  void records_outliveTheDisk_byAscendingNumbers() throws IOException {
    commit(Map.of(3L, "c", -1L, "", Long.MAX_VALUE, "z"));
    commit(Map.of(2L, "b"));
    assertThat(reopened().toString()).isEqualTo("{-1=, 2=b, 3=c, " + Long.MAX_VALUE + "=z}");
  }

  @Test
  void replacedAndRemovedRecords_areGone() throws IOException {
    commit(Map.of(1L, "old", 2L, "removed", 3L, "kept"));
    commit(Map.of(1L, "new"), 2L, 77L);
    assertThat(reopened()).isEqualTo(Map.of(1L, "new", 3L, "kept"));
  }

  @Test
  void version_risesWithEachCommit_andIsTheSameAfterAReopen() throws IOException {
    long first;
    long second;
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(1L, bytes("a")), List.of());
      first = disk.version();
      disk.commit(Map.of(1L, bytes("b")), List.of());
      second = disk.version();
    }
    assertThat(second).isGreaterThan(first);
    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(disk.version()).isEqualTo(second);
      disk.commit(Map.of(1L, bytes("c")), List.of());
      assertThat(disk.version()).isGreaterThan(second);
    }
  }

  @Test
  void allRecordsRemoved_leavesAnEmptyDisk() throws IOException {
    commit(Map.of(1L, "a"));
    commit(Map.of(), 1L);
    assertThat(reopened()).isEmpty();
  }

  /** The store would write parts of it by itself, by its defaults from 1 MB on. */
  @Test
  void failedCommit_leavesNothingOfIt_andTheNextGoesOn() throws IOException {
    byte[] large = new byte[64 << 10];
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(0L, bytes("before")), List.of());
      Map<Long, byte[]> written = new TreeMap<>();
      for (long number = 0; number < 500; number++) {
        written.put(number, large);
      }
      // An interrupted thread cannot write to the file, which closes under it.
      Thread.currentThread().interrupt();
      assertThat(catchThrowableOfType(DiskException.class, () -> disk.commit(written, List.of()))
              .reason())
          .isEqualTo(DiskException.Reason.NOT_WRITABLE);
      assertThat(Thread.interrupted()).isTrue();
      disk.commit(Map.of(1L, bytes("after")), List.of());
      assertThat(records(disk)).isEqualTo(Map.of(0L, "before", 1L, "after"));
    }
    assertThat(reopened()).isEqualTo(Map.of(0L, "before", 1L, "after"));
  }

  @Test
  void recordsCanBeRead_whileCommitsFail() throws Exception {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(0L, bytes("before")), List.of());
      AtomicBoolean over = new AtomicBoolean();
      CountDownLatch reads = new CountDownLatch(1);
      CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
        while (!over.get()) {
          assertThat(record(disk, 0)).isEqualTo("before");
          reads.countDown();
        }
      });
      reads.await();
      Map<Long, byte[]> broken = new TreeMap<>();
      broken.put(1L, null);
      for (int i = 0; i < 100; i++) {
        assertThat(catchThrowableOfType(DiskException.class, () -> disk.commit(broken, List.of())))
            .isNotNull();
      }
      over.set(true);
      reader.get();
    }
  }

  @Test
  void interruptedReader_readsOn_andLeavesTheFileOpenForOthers() throws IOException {
    Map<Long, String> written = new TreeMap<>();
    for (long number = 0; number < 40; number++) {
      written.put(number, Long.toString(number).repeat(32 << 10));
    }
    commit(written);
    try (MvDisk disk = MvDisk.open(directory)) {
      Thread.currentThread().interrupt();
      String read = record(disk, 20);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(read).isEqualTo(written.get(20L));
      disk.commit(Map.of(50L, bytes("next")), List.of());
    }
  }

  private static String record(MvDisk disk, long number) {
    try {
      return new String(requireNonNull(disk.record(number)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void directoryThatCannotBeMade_isNotWritable() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    assertRefused(file, DiskException.Reason.NOT_WRITABLE);
    assertRefused(file.resolve("below"), DiskException.Reason.NOT_WRITABLE);
  }

  @Test
  void emptyFile_isANewOne_unlessSomethingWasCommitted() throws IOException {
    Files.createFile(store());
    assertThat(reopened()).isEmpty();
    commit(Map.of(1L, "a"));
    Files.write(store(), new byte[0]);
    assertRefused(directory, DiskException.Reason.DAMAGED);
  }

  @Test
  void fileThatIsGone_isReported_untilItIsBackOrTheLockIsGoneAsWell() throws IOException {
    commit(Map.of(1L, "a"));
    commit(Map.of(1L, "b"));
    Path away = directory.resolve("away");
    Files.move(store(), away);
    assertRefused(directory, DiskException.Reason.DAMAGED);
    assertRefused(directory, DiskException.Reason.DAMAGED);
    assertThat(store()).doesNotExist();
    Files.copy(away, store());
    assertThat(reopened()).isEqualTo(Map.of(1L, "b"));

    Files.delete(store());
    Files.delete(directory.resolve("miso.lock"));
    assertThat(reopened()).isEmpty();
    commit(Map.of(2L, "c"));
    assertThat(reopened()).isEqualTo(Map.of(2L, "c"));
  }

  @Test
  void fileWithoutItsLock_isRead_andSaidToBeUncertain() throws IOException {
    commit(Map.of(1L, "a"));
    Files.delete(directory.resolve("miso.lock"));

    try (RecordedLog log = new RecordedLog()) {
      assertThat(reopened()).isEqualTo(Map.of(1L, "a"));
      assertThat(log.about("has no miso.lock file")).hasSize(1);
    }
  }

  @Test
  void fileOfSomethingElse_isReported_andLeftAsItIs() throws IOException {
    Files.writeString(store(), "my notes");
    assertRefused(directory, DiskException.Reason.DAMAGED);
    assertThat(store()).hasContent("my notes");
    Files.delete(store());
    try (MVStore other = MVStore.open(store().toString())) {
      other.openMap("theirs").put("a", "b");
    }
    byte[] theirs = Files.readAllBytes(store());
    assertRefused(directory, DiskException.Reason.DAMAGED);
    assertThat(store()).hasBinaryContent(theirs);
  }

  @Test
  void earlierCopyOfTheFile_isReported() throws IOException {
    commit(Map.of(1L, "a"));
    byte[] earlier = Files.readAllBytes(store());
    commit(Map.of(1L, "b"));
    Files.write(store(), earlier);
    assertRefused(directory, DiskException.Reason.DAMAGED);
  }

  @Test
  void flippedBit_isReported_orHarmless() throws IOException {
    assertDamageShows("flippedBit_isReported_orHarmless", (file, random) -> {
      byte[] damaged = file.clone();
      damaged[random.nextInt(file.length)] ^= (byte) (1 << random.nextInt(8));
      return damaged;
    });
  }

  @Test
  void overwrittenBlock_isReported_orHarmless() throws IOException {
    assertDamageShows("overwrittenBlock_isReported_orHarmless", (file, random) -> {
      byte[] damaged = file.clone();
      int block = random.nextInt(file.length / 4096) * 4096;
      int other = random.nextInt(file.length / 4096) * 4096;
      System.arraycopy(file, other, damaged, block, 4096);
      return damaged;
    });
  }

  @Test
  void shortenedFile_isReported_orHarmless() throws IOException {
    assertDamageShows(
        "shortenedFile_isReported_orHarmless",
        (file, random) -> Arrays.copyOf(file, random.nextInt(file.length)));
  }

  /** A disk writes what it was told to write in any order, until it is told to force it. */
  @Test
  void powerLossDuringACommitOrCompaction_leavesThatOneOrTheOneBefore() throws IOException {
    Path lock = directory.resolve("miso.lock");
    List<byte[]> files = new ArrayList<>();
    List<byte[]> locks = new ArrayList<>();
    List<Map<Long, String>> states = new ArrayList<>();
    Random contents = new Random(2);
    int compacted = 0;
    for (int commit = 0; commit < 80; commit++) {
      try (MvDisk disk = MvDisk.open(directory)) {
        if (commit % 20 == 10) {
          disk.commit(records(LongStream.range(MANY, MANY + 4_000)), List.of());
        } else if (commit % 20 == 11) {
          disk.commit(Map.of(), LongStream.range(MANY + 9, MANY + 4_000).boxed().toList());
        } else if (commit % 2 == 1 && disk.compact()) {
          compacted++;
        } else {
          disk.commit(someRecords(contents), List.of((long) contents.nextInt(300)));
        }
        states.add(records(disk));
      }
      files.add(Files.readAllBytes(store()));
      locks.add(Files.readAllBytes(lock));
    }
    assertThat(compacted).isPositive();
    SeededCases.forAll(
        MvDiskTest.class,
        "powerLossDuringACommitOrCompaction_leavesThatOneOrTheOneBefore",
        random -> {
          int before = random.nextInt(states.size() - 1);
          try {
            Files.write(store(), halfWritten(files.get(before), files.get(before + 1), random));
            Files.write(lock, locks.get(before));
            Map<Long, String> found = reopened();
            assertThat(found).isIn(states.get(before), states.get(before + 1));
            if (random.nextInt(8) == 0) {
              commit(Map.of(-1L, "next"));
              found.put(-1L, "next");
              assertThat(reopened()).isEqualTo(found);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** The header, two blocks with the same in them, is written once the rest is on disk. */
  private static byte[] halfWritten(byte[] before, byte[] after, Random random) {
    byte[] half = Arrays.copyOf(before, Math.max(before.length, after.length));
    boolean forced = random.nextInt(4) == 0;
    for (int block = 0; block < after.length; block += 4096) {
      boolean written = random.nextBoolean();
      if (block < 2 * 4096 ? forced && written : forced || written) {
        System.arraycopy(after, block, half, block, 4096);
      }
    }
    // What is cut off was free before.
    return random.nextBoolean() ? half : Arrays.copyOf(half, after.length);
  }

  private static Map<Long, byte[]> someRecords(Random random) {
    Map<Long, byte[]> records = new TreeMap<>();
    for (int record = 0; record < 20; record++) {
      byte[] bytes = new byte[random.nextInt(200)];
      random.nextBytes(bytes);
      records.put((long) random.nextInt(300), bytes);
    }
    return records;
  }

  private void assertDamageShows(String test, BiFunction<byte[], Random, byte[]> damage)
      throws IOException {
    Random contents = new Random(1);
    try (MvDisk disk = MvDisk.open(directory)) {
      for (int commit = 0; commit < 40; commit++) {
        disk.commit(someRecords(contents), List.of((long) contents.nextInt(300)));
      }
    }
    Map<Long, String> expected = reopened();
    byte[] whole = Files.readAllBytes(store());
    SeededCases.forAll(MvDiskTest.class, test, random -> {
      byte[] damaged = damage.apply(whole, random);
      try {
        Files.write(store(), damaged);
        assertThat(reopened()).isEqualTo(expected);
      } catch (DiskException e) {
        assertThat(e.reason()).isEqualTo(DiskException.Reason.DAMAGED);
        assertThat(store()).hasBinaryContent(damaged);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void compactedFile_isAtMostThreeTimesItsRecords_afterChangesAndDeletions() throws IOException {
    Random random = new Random(1);
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(records(LongStream.range(0, MANY)), List.of());
      for (int commit = 0; commit < 200; commit++) {
        disk.commit(records(random.longs(100, 0, MANY)), List.of());
        disk.compact();
        assertThat(Files.size(store())).isLessThan(3 * MANY * RECORD_BYTES);
      }
      assertCompacts(disk, MANY);
      disk.commit(
          Map.of(), LongStream.range(0, MANY).filter(n -> n % 4 > 0).boxed().toList());
      assertCompacts(disk, MANY / 4);
      disk.commit(Map.of(), LongStream.range(0, MANY - 4).boxed().toList());
      assertCompacts(disk, 1);
    }
    assertThat(reopened()).hasSize(1);
  }

  /** In steps that each write little, and less in all than would write everything anew twice. */
  private void assertCompacts(MvDisk disk, long records) throws IOException {
    long most = 2 * Files.size(store());
    long written = 0;
    for (long step = written(disk::compact); step > 0; step = written(disk::compact)) {
      assertThat(step).isLessThan(2 << 20);
      written += step;
      assertThat(written).isLessThan(most);
    }
    assertThat(Files.size(store())).isLessThan(3 * records * RECORD_BYTES + SMALL_BYTES);
  }

  @Test
  void commit_writesLittle_howeverManyRecordsAndRemainsThereAre() throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      for (long number = 0; number < MANY; number += 1_000) {
        disk.commit(records(LongStream.range(number, number + 1_000)), List.of());
      }
      disk.commit(
          Map.of(),
          LongStream.range(0, MANY).filter(n -> n % 1_000 > 250).boxed().toList());
      for (long number = 0; number < MANY; number += MANY / 8) {
        Map<Long, byte[]> one = records(LongStream.of(number));
        assertThat(written(() -> disk.commit(one, List.of()))).isBetween(1L, 64L << 10);
      }
    }
  }

  private static Map<Long, byte[]> records(LongStream numbers) {
    Map<Long, byte[]> records = new TreeMap<>();
    numbers.forEach(number -> records.put(number, new byte[RECORD_BYTES]));
    return records;
  }

  private interface Step {
    void run() throws IOException;
  }

  /** The bytes of the blocks in which the file differs after it. */
  private long written(Step step) throws IOException {
    byte[] before = Files.readAllBytes(store());
    step.run();
    byte[] after = Files.readAllBytes(store());
    long written = 0;
    for (int block = 0; block < after.length; block += 4096) {
      if (block >= before.length
          || !Arrays.equals(before, block, block + 4096, after, block, block + 4096)) {
        written += 4096;
      }
    }
    return written;
  }

  static void assertRefused(Path directory, DiskException.Reason reason) {
    DiskException refusal = catchThrowableOfType(DiskException.class, () -> read(directory));
    assertThat(refusal.reason()).isEqualTo(reason);
    assertThat(refusal.getMessage()).contains(directory.toString()).doesNotContain("\n");
  }

  private Path store() {
    return directory.resolve("miso.store");
  }

  private void commit(Map<Long, String> written, Long... removed) throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      Map<Long, byte[]> records = new TreeMap<>();
      written.forEach((number, text) -> records.put(number, bytes(text)));
      disk.commit(records, List.of(removed));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private Map<Long, String> reopened() throws IOException {
    return read(directory);
  }

  private static Map<Long, String> read(Path directory) throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      return records(disk);
    }
  }

  private static Map<Long, String> records(MvDisk disk) throws IOException {
    Map<Long, String> records = new TreeMap<>();
    disk.read(
        (number, record) -> records.put(number, new String(record, StandardCharsets.ISO_8859_1)));
    return records;
  }
}
