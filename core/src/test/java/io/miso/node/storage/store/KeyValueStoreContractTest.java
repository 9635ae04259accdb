package io.miso.node.storage.store;

import static io.miso.node.storage.store.Model.bytes;
import static io.miso.node.storage.store.Model.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What every implementation of {@link KeyValueStore} does. */
final class KeyValueStoreContractTest {
  private static final int KEYS = 600;

  @TempDir
  private Path directory;

  private final MemoryDisk disk = new MemoryDisk();

  @ParameterizedTest
  @EnumSource
  void randomBatches_readAsInASortedMap_alsoAfterReopening(StoreKind kind) throws IOException {
    Random random = new Random(1);
    Model model = new Model();
    for (int start = 0; start < 3; start++) {
      try (KeyValueStore store = kind.open(directory, disk)) {
        assertThat(Model.read(store, KeyRange.ALL)).isEqualTo(model.entries);
        for (int batch = 0; batch < 8; batch++) {
          model.write(store, Model.randomBatch(random, KEYS, 100));
          KeyRange range = KeyRange.of(Model.key(random.nextInt(KEYS)), Model.key(batch));
          assertThat(Model.read(store, range).keySet())
              .containsExactlyElementsOf(model.entries.keySet().stream()
                  .filter(key -> range.contains(bytes(key)))
                  .toList());
        }
        for (int number = 0; number < KEYS; number++) {
          byte[] key = Model.key(number);
          String expected = model.entries.get(text(key));
          assertThat(Optional.ofNullable(store.get(key)).map(Model::text))
              .isEqualTo(Optional.ofNullable(expected));
          assertThat(expected == null || store.mayContain(key)).isTrue();
        }
        assertThat(store.loss()).isEqualTo(Loss.NONE);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void changesOfABatch_applyInOrder(StoreKind kind) throws IOException {
    try (KeyValueStore store = kind.open(directory, disk)) {
      store.write(new Batch());
      store.write(put("a", "b1", "b2", "c")
          .deleteRange(KeyRange.prefix(bytes("b")))
          .put(bytes("b2"), new byte[0])
          .delete(bytes("a")));

      assertThat(Model.read(store, KeyRange.ALL)).containsOnlyKeys("b2", "c");
      assertThat(store.get(bytes("b2"))).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void visitor_mayReadAndStop(StoreKind kind) throws IOException {
    try (KeyValueStore store = kind.open(directory, disk)) {
      store.write(put("a", "b", "c", "d"));
      List<String> seen = new ArrayList<>();

      store.scan(KeyRange.ALL.after(bytes("a")), (key, value) -> {
        assertThat(store.get(key)).isEqualTo(value);
        seen.add(text(key));
        return seen.size() < 2;
      });

      assertThat(seen).containsExactly("b", "c");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "DISK"})
  void mayContain_rulesOutMostAbsentKeys(StoreKind kind) throws IOException {
    try (KeyValueStore store = kind.open(directory, disk)) {
      store.write(Model.randomBatch(new Random(2), KEYS, KEYS));
    }
    try (KeyValueStore store = kind.open(directory, disk)) {
      int maybe = 0;
      for (int number = KEYS; number < KEYS + 1000; number++) {
        maybe += store.mayContain(Model.key(number)) ? 1 : 0;
      }
      assertThat(maybe).isLessThan(50);
    }
  }

  @ParameterizedTest
  @EnumSource
  void interruptedThread_doesNoHarm(StoreKind kind) throws IOException {
    Thread.currentThread().interrupt();
    try {
      try (KeyValueStore store = kind.open(directory, disk)) {
        store.write(put("a"));
        assertThat(store.salvage()).isEqualTo(Loss.NONE);
      }
      try (KeyValueStore store = kind.open(directory, disk)) {
        assertThat(store.get(bytes("a"))).isEqualTo(bytes("a"));
      }
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void readers_seeWholeBatches_untilTheStoreIsClosedUnderThem(StoreKind kind) throws Exception {
    KeyValueStore store = kind.open(directory, disk);
    CountDownLatch reading = new CountDownLatch(1);
    CompletableFuture<IOException> reader;
    try (store) {
      store.write(both(0));
      reader = CompletableFuture.supplyAsync(
          () -> readUntilFailure(store, reading), task -> new Thread(task).start());
      reading.await();
      for (int round = 1; round < 20; round++) {
        store.write(both(round));
      }
      store.salvage();
    }

    assertThat(reader.get()).hasMessage("the store is closed");
    assertThat(store.mayContain(bytes("z"))).isTrue();
    assertThatThrownBy(() -> store.write(both(0))).hasMessage("the store is closed");
    store.close();
  }

  private static IOException readUntilFailure(KeyValueStore store, CountDownLatch reading) {
    reading.countDown();
    try {
      while (true) {
        assertThat(store.mayContain(bytes("a"))).isTrue();
        assertThat(Set.copyOf(Model.read(store, KeyRange.ALL).values())).hasSize(1);
      }
    } catch (IOException e) {
      return e;
    }
  }

  private static Batch both(int round) {
    return new Batch().put(bytes("a"), bytes("" + round)).put(bytes("b"), bytes("" + round));
  }

  private static Batch put(String... keys) {
    Batch batch = new Batch();
    for (String key : keys) {
      batch.put(bytes(key), bytes(key));
    }
    return batch;
  }
}
