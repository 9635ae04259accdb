package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** A torn tail of RocksDB's log or manifest is no damage, but the same bytes in synced data are. {@link FileSystemFaultsTest} tears all files. */
final class TornTailTest {
  /** As long as the header of a record, and shorter than its content. */
  private static final int ZEROED_BYTES = 7;

  private final Model model = new Model();
  private Path data;
  private Path live;
  private Path crashed;
  private RocksBackend backend;
  private RocksDatabase database;

  static IntStream seeds() {
    return IntStream.range(0, Effort.of(6, 200));
  }

  @BeforeEach
  void createTwoTables(@TempDir Path directory) throws Exception {
    data = directory;
    live = Files.createDirectory(data.resolve("live"));
    crashed = Files.createDirectory(data.resolve("miso.db"));
    assertThat(RocksLibrary.load(data)).isEmpty();
    backend = new RocksBackend(StoreKind.MEMORY_BYTES);
    database = (RocksDatabase) backend.create(live);
    for (int table = 0; table < 2; table++) {
      write(50);
      flush();
    }
  }

  @AfterEach
  void close() {
    database.close();
    backend.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void tornBatchAndTornCompaction_loseNothing(int seed) throws Exception {
    Random random = new Random(seed);
    write(1 + random.nextInt(500));
    // The manifest's copy lacks this flush.
    flush();
    AcknowledgedSequence.create(crashed, database.sequence());
    copyFiles();
    Map<String, String> acknowledged = new TreeMap<>(model.entries);
    database.db().compactRange();
    write(1 + random.nextInt(1000));
    copyFiles();

    for (Path file : List.of(newest(".log"), newest("MANIFEST"))) {
      PageCache.File torn = new PageCache.File();
      torn.write(0, Files.readAllBytes(file));
      torn.sync();
      torn.write(0, Files.readAllBytes(live.resolve(file.getFileName())));
      torn.cutPower(file, random);
    }

    assertThat(recover(Loss.NONE)).isIn(acknowledged, model.entries);
    assertThat(data.resolve("miso.damaged")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7, 8, 11, 131})
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void tornTailWithTheTypeOfARecycledLog_losesNothing(int type) throws IOException {
    write(50);
    AcknowledgedSequence.create(crashed, database.sequence());
    copyFiles();
    byte[] garbage = new byte[100];
    Arrays.fill(garbage, (byte) type);
    Files.write(newest(".log"), garbage, StandardOpenOption.APPEND);
    Files.write(newest("MANIFEST"), garbage, StandardOpenOption.APPEND);

    assertThat(recover(Loss.NONE)).isEqualTo(model.entries);
  }

  @Test
  void zerosAtTheEndOfTheLogAndTheManifest_loseNothing() throws Exception {
    write(50);
    AcknowledgedSequence.create(crashed, database.sequence());
    Map<String, String> acknowledged = new TreeMap<>(model.entries);
    Files.copy(live.resolve("copy-of-manifest"), crashed.resolve("copy-of-manifest"));
    flush();
    write(50);
    copyFiles();
    zeroEnd(newest(".log"));
    zeroEnd(newest("MANIFEST"));

    assertThat(recover(Loss.NONE)).isEqualTo(acknowledged);
  }

  @Test
  void damagedLastBatch_isReportedIfItWasAcknowledged() throws IOException {
    write(50);
    AcknowledgedSequence.create(crashed, database.sequence());
    copyFiles();
    zeroEnd(newest(".log"));

    assertThat(recover(Loss.RECENT_WRITES)).isNotEqualTo(model.entries);
  }

  /** Without the acknowledged number. The successor is in the same block, at the start of the next block, or within it. */
  @ParameterizedTest
  @ValueSource(ints = {1000, 32 * 1024, 40_000})
  void zeroedBatchWithASuccessor_isReported(int successorOffset) throws IOException {
    write(1);
    Path log = newest(live, ".log");
    int start = (int) Files.size(log);
    int overheadBytes = 25;
    database.write(
        new Batch().put(Model.bytes("k"), new byte[successorOffset - start - overheadBytes]));
    write(1);
    copyFiles();
    zero(newest(".log"), start);

    assertThat(recover(Loss.RECENT_WRITES)).doesNotContainKey("k");
  }

  @Test
  void damagedRecordOfAFlush_isReported() throws Exception {
    write(50);
    int start = (int) Files.size(newest(live, "MANIFEST"));
    Files.copy(live.resolve("copy-of-manifest"), crashed.resolve("copy-of-manifest"));
    Path flushedLog = newest(live, ".log").getFileName();
    flush();
    write(1);
    copyFiles();
    Files.deleteIfExists(crashed.resolve(flushedLog));
    zero(newest("MANIFEST"), start);

    assertThat(recover(Loss.RECENT_WRITES)).isNotEqualTo(model.entries);
  }

  @Test
  void damagedRecordOfACompaction_isReported_andItsOutputIsSalvaged() throws Exception {
    List<Path> inputs = DamageTrial.files(live, name -> name.endsWith(".sst"));
    database.db().compactRange();
    copyFiles();
    for (Path input : inputs) {
      Files.deleteIfExists(crashed.resolve(input.getFileName()));
    }
    zeroEnd(newest("MANIFEST"));

    try (KeyValueStore store = StoreKind.ROCKS.open(data)) {
      assertThat(store.loss().outdated()).isNotEmpty();
      assertThat(Model.read(store, KeyRange.ALL)).isEqualTo(model.entries);
    }
  }

  private void write(int changes) throws IOException {
    Batch batch = Model.randomBatch(new Random(database.sequence()), 300, changes);
    database.write(batch);
    batch.applyTo(model);
  }

  private void flush() throws RocksDBException {
    database.families().flush();
    // RocksDB would delete obsolete files in the background while a test copies them.
    StoreKind.finishBackgroundWork(database);
    database.db().disableFileDeletions();
  }

  /** Copies the files that the crashed store does not have yet. */
  private void copyFiles() throws IOException {
    for (Path file : DurableFiles.list(live)) {
      if (!Files.exists(crashed.resolve(file.getFileName()))) {
        Files.copy(file, crashed.resolve(file.getFileName()));
      }
    }
  }

  private Map<String, String> recover(Loss expected) throws IOException {
    try (KeyValueStore store = StoreKind.ROCKS.open(data)) {
      assertThat(store.loss()).isEqualTo(expected);
      return Model.read(store, KeyRange.ALL);
    }
  }

  private Path newest(String namePart) throws IOException {
    return newest(crashed, namePart);
  }

  private static Path newest(Path store, String namePart) throws IOException {
    List<Path> files = DamageTrial.files(store, name -> name.contains(namePart));
    return files.get(files.size() - 1);
  }

  private static void zeroEnd(Path file) throws IOException {
    zero(file, (int) Files.size(file) - ZEROED_BYTES);
  }

  private static void zero(Path file, int from) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, from, from + ZEROED_BYTES, (byte) 0);
    Files.write(file, bytes);
  }
}
