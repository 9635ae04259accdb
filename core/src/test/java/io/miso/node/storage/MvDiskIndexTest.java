package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.SeededCases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.LongDataType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MvDiskIndexTest {
  @TempDir
  private Path directory;

  /** Notes what it is given, and gives an entry to each record with an even number. */
  private static final class Start implements Disk.IndexReader {
    final Map<Long, String> given = new TreeMap<>();

    @Override
    public boolean entry(long number, byte[] entry) {
      given.put(number, "entry " + text(entry));
      return number % 7 != 0;
    }

    @Override
    public byte @Nullable [] record(long number, byte[] record) {
      given.merge(number, "record " + text(record), (entry, read) -> entry + ", " + read);
      return number % 2 == 0 ? bytes("of " + text(record)) : null;
    }
  }

  @Test
  void eachStart_isGivenWhatADiskInMemoryGivesIt() throws IOException {
    MemoryDisk model = new MemoryDisk();
    SeededCases.forAll(getClass(), "eachStart_isGivenWhatADiskInMemoryGivesIt", random -> {
      try (MvDisk disk = MvDisk.open(directory);
          Disk inMemory = model.mount()) {
        assertThat(start(disk)).isEqualTo(start(inMemory));
        for (int commits = random.nextInt(3); commits > 0; commits--) {
          Map<Long, byte[]> written = some(random);
          Map<Long, byte[]> entries = some(random);
          List<Long> removed = LongStream.range(0, random.nextInt(10) == 0 ? 130 : 2)
              .map(number -> number + 64L * random.nextInt(2))
              .filter(number -> !written.containsKey(number))
              .boxed()
              .toList();
          disk.commit(written, removed, entries);
          inMemory.commit(written, removed, entries);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static Map<Long, byte[]> some(Random random) {
    Map<Long, byte[]> some = new HashMap<>();
    for (int i = random.nextInt(40); i > 0; i--) {
      String end = "end".repeat(random.nextInt(60));
      some.put(random.nextLong(-70, 200), bytes(random.nextInt(3) == 0 ? end : i + end));
    }
    return some;
  }

  @Test
  void recordThatIsWrittenAgainAndAgain_losesAnEntryAndComesBackAfterItsRemoval()
      throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(1L, bytes("a"), 3L, bytes("a")), List.of());
      disk.commit(Map.of(1L, bytes("b"), 3L, bytes("b")), List.of());
      disk.commit(Map.of(), List.of(3L), Map.of(1L, bytes("of b")));
      disk.commit(Map.of(1L, bytes("c"), 3L, bytes("c")), List.of());

      assertThat(start(disk)).isEqualTo(Map.of(1L, "record c", 3L, "record c"));
    }
  }

  @Test
  void fileThatAReleaseWithoutAnIndexWroteTo_getsANewOne() throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(1L, bytes("a"), 2L, bytes("b"), 3L, bytes("c")), List.of());
      disk.commit(Map.of(), List.of(), Map.of(1L, bytes("first"), 3L, bytes("third")));
    }
    removeAsAnEarlierRelease(3);

    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(4L, bytes("d")), List.of());
      assertThat(start(disk)).isEqualTo(Map.of(1L, "record a", 2L, "record b", 4L, "record d"));
      disk.commit(Map.of(), List.of());
    }
    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(start(disk)).isEqualTo(Map.of(1L, "record a", 2L, "entry of b", 4L, "entry of d"));
    }
  }

  @Test
  void largeIndex_isMadeInSeveralCommits_andCountsOnlyAfterTheLast() throws IOException {
    Map<Long, byte[]> many = new HashMap<>();
    LongStream.range(1, 20_000)
        .forEach(number -> many.put(number, bytes((number + " ").repeat(100))));
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(many, List.of());
    }
    removeAsAnEarlierRelease(3);

    for (int starts = 0; starts < 2; starts++) {
      try (MvDisk disk = MvDisk.open(directory)) {
        long before = disk.version();
        assertThat(start(disk).values())
            .hasSize(19_998)
            .allMatch(given -> given.startsWith("record"));
        assertThat(disk.version()).isGreaterThan(before + 1);
      }
    }
  }

  @Test
  void recordsAllOverAFile_areReplacedAtAboutTheCostThatTheyHaveWithoutEntries()
      throws IOException {
    Random random = new Random(1);
    Map<Long, byte[]> all = new HashMap<>();
    Map<Long, byte[]> entries = new HashMap<>();
    Map<Long, byte[]> some = new HashMap<>();
    for (long number = 0; number < 30_000; number++) {
      all.put(number, new byte[120]);
      entries.put(number, bytes(random.nextLong() + " " + random.nextInt()));
      if (number % 150 == 0) {
        some.put(number, new byte[120]);
      }
    }
    long without = growthBy(some, all, Map.of(), "without");
    long with = growthBy(some, all, entries, "with");

    assertThat(with).isLessThan(without * 5 / 4);
  }

  private long growthBy(
      Map<Long, byte[]> some, Map<Long, byte[]> all, Map<Long, byte[]> entries, String folder)
      throws IOException {
    Path file = directory.resolve(folder).resolve("miso.store");
    try (MvDisk disk = MvDisk.open(directory.resolve(folder))) {
      disk.commit(all, List.of());
      disk.commit(Map.of(), List.of(), entries);
      long before = Files.size(file);
      disk.commit(some, List.of());
      return Files.size(file) - before;
    }
  }

  @Test
  void recordThatTheIndexHas_andTheFileLacks_isDamage() throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(1L, bytes("a"), 2L, bytes("b")), List.of());
    }
    remove(1, false);

    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(disk.record(3)).isNull();
      assertThatThrownBy(() -> disk.record(1)).hasMessageContaining("record 1 is missing");
    }
  }

  private void removeAsAnEarlierRelease(long number) {
    remove(number, true);
  }

  private void remove(long number, boolean fromTheSum) {
    try (MVStore store = new MVStore.Builder().fileName(store().toString()).open()) {
      MVMap<Long, byte[]> records = store.openMap(
          "records",
          new MVMap.Builder<Long, byte[]>()
              .keyType(LongDataType.INSTANCE)
              .valueType(RecordFile.RecordType.INSTANCE));
      MVMap<Long, Long> sums = store.openMap(
          "sums",
          new MVMap.Builder<Long, Long>()
              .keyType(LongDataType.INSTANCE)
              .valueType(LongDataType.INSTANCE));
      long checksum = ByteBuffer.wrap(records.remove(number)).getLong();
      sums.put(0L, sums.getOrDefault(0L, 0L) - (fromTheSum ? checksum : 0));
    }
  }

  @Test
  void damageToARecordWithAnEntry_showsAtTheStartOfASmallFile() throws IOException {
    damageARecordBeside(1);

    try (MvDisk disk = MvDisk.open(directory)) {
      assertThatThrownBy(() -> start(disk)).hasMessageContaining("record 1 has a wrong checksum");
    }
  }

  @Test
  void inALargeFile_itShowsWhenThatIsRead_andAtEachStartUntilTheFileIsSound() throws IOException {
    byte[] sound = damageARecordBeside(17 << 20);

    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(start(disk)).hasSize(2);
      assertThatThrownBy(() -> disk.record(1)).hasMessageContaining("is damaged");
    }
    try (MvDisk disk = MvDisk.open(directory)) {
      assertThatThrownBy(() -> start(disk)).hasMessageContaining("record 1 has a wrong checksum");
    }
    Files.write(store(), sound);
    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(start(disk)).hasSize(2);
    }
    assertThat(directory.resolve("miso.lock")).hasSize(2 * Long.BYTES);
  }

  /** Answers the file as it was. */
  private byte[] damageARecordBeside(int otherBytes) throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(1L, bytes("precious"), 2L, new byte[otherBytes]), List.of());
      disk.commit(Map.of(), List.of(), Map.of(1L, bytes("first"), 2L, bytes("second")));
    }
    byte[] sound = Files.readAllBytes(store());
    Files.write(store(), bytes(text(sound).replace("precious", "precioux")));
    return sound;
  }

  private Path store() {
    return directory.resolve("miso.store");
  }

  private static Map<Long, String> start(Disk disk) throws IOException {
    Start start = new Start();
    disk.readIndex(start);
    return start.given;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
