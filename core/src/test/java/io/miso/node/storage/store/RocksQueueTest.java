package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.storage.store.DamageTrial.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** RocksDB keeps {@link KeyValueStore#QUEUE} in tables of its own, which it does not rewrite. */
final class RocksQueueTest {
  private static final int ENTRIES = 60;
  private static final int ENTRY_BYTES = 50_000;
  private static final byte[] BEFORE_QUEUE = {0};
  private static final byte[] AFTER_QUEUE = {2};

  private final Model model = new Model();
  private final Random random = new Random(1);
  private Path data;
  private Path directory;
  private RocksBackend backend;

  @BeforeEach
  void createDirectory(@TempDir Path temporary) throws IOException {
    data = temporary;
    directory = Files.createDirectory(data.resolve("miso.db"));
    assertThat(RocksLibrary.load(data)).isEmpty();
    backend = new RocksBackend(StoreKind.MEMORY_BYTES);
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletingTheOldestEntries_dropsTheirTables_andRewritesNoOthers(boolean asRange)
      throws Exception {
    try (RocksDatabase database = (RocksDatabase) backend.create(directory)) {
      append(database, 0, ENTRIES);
      database.families().flush();
      List<String> old = queueTables(database);
      append(database, ENTRIES, 2 * ENTRIES);
      List<String> young = new ArrayList<>(queueTables(database));
      young.removeAll(old);
      Batch deletion = new Batch();
      if (asRange) {
        deletion.deleteRange(KeyRange.of(key(0), key(ENTRIES)));
      } else {
        for (int number = 0; number < ENTRIES; number++) {
          deletion.delete(key(number));
        }
      }

      write(database, deletion);

      assertThat(young).isNotEmpty();
      assertThat(queueTables(database)).containsAll(young).doesNotContainAnyElementsOf(old);
      assertThat(database.families().queueTableBytes()).isLessThan((ENTRIES + 1L) * ENTRY_BYTES);
    }
    assertComplete();
  }

  @Test
  void scansAndRangeDeletions_crossTheEndsOfTheQueue() throws IOException {
    try (Database database = backend.create(directory)) {
      append(database, 0, 5);
      List<byte[]> keys = new ArrayList<>();
      database.scan(KeyRange.ALL, (key, value) -> keys.add(key) && keys.size() < 2);
      assertThat(keys).containsExactly(BEFORE_QUEUE, key(0));

      write(
          database,
          new Batch()
              .deleteRange(KeyRange.of(BEFORE_QUEUE, key(1)))
              .deleteRange(KeyRange.of(key(3), new byte[] {3})));
    }
    assertThat(model.entries).hasSize(2);
    assertComplete();
  }

  @Test
  void checkpoint_hasTheQueue(@TempDir Path source) throws IOException {
    try (Database database = backend.create(source);
        FileCopies copies = new FileCopies()) {
      append(database, 0, ENTRIES);
      database.checkpoint(directory, copies);
      copies.finish();
    }
    assertComplete();
  }

  @ParameterizedTest
  @EnumSource
  void damagedTableOfTheQueue_losesNoOtherKeys(Harm harm) throws Exception {
    String table;
    try (RocksDatabase database = (RocksDatabase) backend.create(directory)) {
      append(database, 0, ENTRIES);
      table = queueTables(database).get(0);
    }
    harm.apply(Path.of(directory.toString(), table), random);

    assertThat(salvage().ranges())
        .singleElement()
        .matches(lost -> lost.intersection(KeyValueStore.QUEUE).equals(lost));
  }

  @Test
  void databaseWithOneFamily_keepsItsQueue() throws RocksDBException, IOException {
    createWithOneFamily();

    assertComplete();

    try (Database database = backend.open(directory)) {
      write(database, new Batch().deleteRange(KeyRange.of(key(0), key(ENTRIES / 2))));
    }
    assertComplete();
  }

  @Test
  void damageThatInterruptsTheConversion_losesFewEntries() throws RocksDBException, IOException {
    createWithOneFamily();
    Path table = DamageTrial.files(directory, name -> name.endsWith(".sst")).get(0);
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 2] ^= 1;
    Files.write(table, bytes);

    Loss loss = salvage();

    assertThat(model.entries.keySet())
        .filteredOn(key -> loss.covers(Model.bytes(key)))
        .hasSizeBetween(1, 2);
  }

  /** Writes a database as release 0.4 leaves it after a crash: the last entries are only in the log. */
  private void createWithOneFamily() throws RocksDBException {
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB db = RocksDB.open(options, directory.toString());
        FlushOptions waiting = new FlushOptions()) {
      for (int number = 0; number < ENTRIES; number++) {
        byte[] value = randomValue();
        db.put(key(number), value);
        model.put(key(number), value);
        if (number == ENTRIES - 4) {
          db.flush(waiting);
        }
      }
    }
  }

  private void append(Database database, int from, int to) throws IOException {
    for (int number = from; number < to; number++) {
      write(
          database,
          new Batch()
              .put(key(number), randomValue())
              .put(BEFORE_QUEUE, key(number))
              .put(AFTER_QUEUE, key(number)));
    }
  }

  private void write(Database database, Batch batch) throws IOException {
    database.write(batch);
    batch.applyTo(model);
  }

  private byte[] randomValue() {
    byte[] value = new byte[ENTRY_BYTES];
    random.nextBytes(value);
    return value;
  }

  private static byte[] key(int number) {
    return new byte[] {KeyValueStore.QUEUE.from()[0], (byte) number};
  }

  /** Returns the names of the tables after the background work. */
  private static List<String> queueTables(RocksDatabase database) {
    StoreKind.finishBackgroundWork(database);
    return database.db().getLiveFilesMetaData().stream()
        .filter(table -> KeyValueStore.QUEUE.contains(table.smallestKey()))
        .map(LiveFileMetaData::fileName)
        .toList();
  }

  private void assertComplete() throws IOException {
    assertThat(salvage()).isEqualTo(Loss.NONE);
  }

  /** Checks all data, and asserts that exactly the entries outside the loss remain. */
  private Loss salvage() throws IOException {
    try (KeyValueStore store = StoreKind.ROCKS.open(data)) {
      Loss loss = store.salvage();
      Map<String, String> expected = new TreeMap<>(model.entries);
      expected.keySet().removeIf(key -> loss.covers(Model.bytes(key)));
      assertThat(loss.recentWrites()).isFalse();
      assertThat(Model.read(store, KeyRange.ALL).equals(expected)).isTrue();
      return loss;
    }
  }
}
