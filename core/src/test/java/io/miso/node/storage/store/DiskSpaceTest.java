package io.miso.node.storage.store;

import static io.miso.node.storage.store.Model.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A store frees the space of deleted data in the background, without further writes. */
final class DiskSpaceTest {
  private static final int VALUES = 120;
  private static final int VALUE_BYTES = 100_000;
  private static final int KEPT = 10;

  enum Removal {
    DELETE,
    DELETE_RANGE,
    OVERWRITE
  }

  private final ManualScheduler scheduler = new ManualScheduler();
  private final Model model = new Model();

  @TempDir
  private Path directory;

  static Stream<Arguments> removals() {
    return Stream.of(StoreKind.ROCKS, StoreKind.JAVA)
        .flatMap(kind -> Stream.of(Removal.values()).map(removal -> Arguments.of(kind, removal)));
  }

  @ParameterizedTest
  @MethodSource("removals")
  void removedValues_freeTheirSpace_andThenTheStoreIsIdle(StoreKind kind, Removal removal)
      throws IOException {
    try (KeyValueStore store = filled(kind)) {
      model.write(store, removing(removal, KEPT));
      assertThat(size()).isGreaterThan((long) VALUES * VALUE_BYTES);

      scheduler.runAll();

      assertThat(scheduler.delaysMs()).isEmpty();
      model.write(store, new Batch().put(bytes("later"), bytes("value")));
    }
    // Closing waits for the thread on which RocksDB deletes the replaced tables.
    assertThat(size()).isLessThan(2L * KEPT * VALUE_BYTES);
    assertRecovers(kind);
  }

  @Test
  void largeDeletion_doesNotWaitForTheScheduledRun() throws IOException {
    try (KeyValueStore store = StoreKind.ROCKS.open(directory, scheduler)) {
      store.write(new Batch().put(bytes("key"), bytes("value")));
      assertThat(scheduler.delaysMs()).isNotEmpty().doesNotContain(0L);

      store.reclaimSoon();

      assertThat(scheduler.delaysMs()).contains(0L);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void fewDeletions_rewriteNothing(StoreKind kind) throws IOException {
    try (KeyValueStore store = filled(kind)) {
      model.write(store, removing(Removal.DELETE, VALUES * 4 / 5));
      List<Path> files = DurableFiles.list(directory.resolve("miso.db"));
      long size = size();

      scheduler.runAll();

      assertThat(DurableFiles.list(directory.resolve("miso.db"))).isEqualTo(files);
      assertThat(size()).isEqualTo(size);
    }
  }

  /** Every order of the two threads must pass. */
  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void writesAndACloseDuringTheCompaction_loseNothing(StoreKind kind) throws Exception {
    CompletableFuture<Void> background;
    try (KeyValueStore store = filled(kind)) {
      model.write(store, removing(Removal.DELETE, KEPT));
      background = CompletableFuture.runAsync(scheduler::runAll, task -> new Thread(task).start());
      for (int seed = 0; seed < 10; seed++) {
        model.write(store, Model.randomBatch(new Random(seed), 100, 10));
      }
    }
    background.get();
    assertRecovers(kind);
  }

  @Test
  void liveCopy_hasTheBatchesBetweenItsSteps(@TempDir Path other) throws IOException {
    Path target = Files.createDirectory(other.resolve("miso.db"));
    Random random = new Random(1);
    int steps = 0;
    try (KeyValueStore store = StoreKind.JAVA.open(directory);
        LiveCopy copy = new LiveCopy(store, new JavaBackend(), target)) {
      model.write(store, values(20));
      for (boolean more = true; more; steps++) {
        more = copy.step();
        Batch batch = Model.randomBatch(random, 100, 20)
            .delete(key(steps))
            .put(key(19 - steps), bytes("new"));
        model.write(store, batch);
        assertThat(copy.follow(batch)).isFalse();
      }
      copy.finish();
    }

    assertThat(steps).isGreaterThan(2);
    try (KeyValueStore copied = StoreKind.JAVA.open(other)) {
      assertThat(Model.read(copied, KeyRange.ALL).equals(model.entries)).isTrue();
    }
  }

  @Test
  void damageThatACompactionMeets_failsWritesUntilTheSalvage() throws IOException {
    filled(StoreKind.JAVA).close();
    Path file = directory.resolve("miso.db/entries.mv");
    byte[] content = Files.readAllBytes(file);
    content[Model.text(content).indexOf(model.entries.get(Model.text(key(KEPT / 2))))] ^= 1;
    Files.write(file, content);

    try (KeyValueStore store = StoreKind.JAVA.open(directory, scheduler)) {
      store.write(removing(Removal.DELETE, KEPT));
      scheduler.runAll();

      assertThatThrownBy(() -> store.write(new Batch())).isInstanceOf(DamageException.class);
      assertThat(store.salvage().covers(key(KEPT / 2))).isTrue();
      store.write(new Batch());
    }
  }

  /** Reopens the store, so that RocksDB has the values in a table. */
  private KeyValueStore filled(StoreKind kind) throws IOException {
    try (KeyValueStore store = kind.open(directory)) {
      model.write(store, values(VALUES));
    }
    return kind.open(directory, scheduler);
  }

  private static Batch values(int count) {
    Random random = new Random(1);
    Batch batch = new Batch();
    for (int number = 0; number < count; number++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      batch.put(key(number), value);
    }
    return batch;
  }

  private static Batch removing(Removal removal, int first) {
    Batch batch = new Batch();
    if (removal == Removal.DELETE_RANGE) {
      return batch.deleteRange(KeyRange.of(key(first), key(VALUES)));
    }
    for (int number = first; number < VALUES; number++) {
      if (removal == Removal.DELETE) {
        batch.delete(key(number));
      } else {
        batch.put(key(number), bytes("small"));
      }
    }
    return batch;
  }

  private static byte[] key(int number) {
    return new byte[] {'v', (byte) number};
  }

  private void assertRecovers(StoreKind kind) throws IOException {
    try (KeyValueStore store = kind.open(directory)) {
      assertThat(store.loss()).isEqualTo(Loss.NONE);
      assertThat(Model.read(store, KeyRange.ALL).equals(model.entries)).isTrue();
    }
  }

  private long size() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(Files::isRegularFile)
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
