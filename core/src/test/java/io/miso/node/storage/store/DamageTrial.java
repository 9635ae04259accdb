package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Damages copies of one store, and checks that whatever differs afterwards is reported as lost. */
final class DamageTrial {
  static final int KEYS = 2000;

  /** Ways to damage a file. */
  enum Harm {
    FLIP_BIT,
    ZERO_SECTOR,
    TRUNCATE,
    DELETE;

    void apply(Path file, Random random) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      int at = random.nextInt(bytes.length);
      switch (this) {
        case FLIP_BIT -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        case ZERO_SECTOR -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 512), (byte) 0);
        case TRUNCATE -> bytes = Arrays.copyOf(bytes, at);
        case DELETE -> {
          Files.delete(file);
          return;
        }
      }
      Files.write(file, bytes);
    }
  }

  /** Damages the files of a closed store. */
  interface Damage {
    void to(Path storeDirectory) throws IOException;
  }

  private final StoreKind kind;
  private final Path root;
  private final Path original;

  /** The content after each batch. */
  private final List<Map<String, String>> history = new ArrayList<>(List.of(Map.of()));

  private final Set<Map.Entry<String, String>> everWritten = new HashSet<>();
  private int copies;

  /** Builds a store with three overlapping tables and a log, as a crash leaves it. */
  DamageTrial(StoreKind kind, Path root) throws IOException {
    this.kind = kind;
    this.root = root;
    original = Files.createDirectory(root.resolve("original"));
    Path live = Files.createDirectory(root.resolve("live"));
    Random random = new Random(3);
    Model model = new Model();
    for (int start = 0; start < 4; start++) {
      if (kind == StoreKind.ROCKS && start > 0) {
        compactQueue(live.resolve("miso.db"));
      }
      try (KeyValueStore store = kind.open(live)) {
        for (int batch = 0; batch < 4; batch++) {
          model.write(
              store, Model.randomBatch(random, KEYS, start == 0 ? 600 : start == 3 ? 300 : 100));
          Map<String, String> content = new TreeMap<>(model.entries);
          history.add(content);
          everWritten.addAll(content.entrySet());
        }
        if (start == 3) {
          copy(live.resolve("miso.db"), original);
        }
      }
    }
  }

  /** RocksDB would otherwise do this after the next start, while the files are copied. */
  private static void compactQueue(Path store) throws IOException {
    try (RocksBackend backend = new RocksBackend(StoreKind.MEMORY_BYTES);
        RocksDatabase database = (RocksDatabase) backend.open(store)) {
      StoreKind.finishBackgroundWork(database);
    }
  }

  Map<String, String> content() {
    return history.get(history.size() - 1);
  }

  /** Returns the files that are not empty. */
  static List<Path> files(Path storeDirectory, Predicate<String> name) throws IOException {
    return DurableFiles.list(storeDirectory).stream()
        .filter(
            file -> name.test(file.getFileName().toString()) && file.toFile().length() > 0)
        .toList();
  }

  /** Returns a new data directory with a damaged copy of the store. */
  Path damaged(Damage damage) throws IOException {
    Path directory = root.resolve("copy-" + copies++);
    Path store = Files.createDirectories(directory.resolve("miso.db"));
    copy(original, store);
    damage.to(store);
    return directory;
  }

  void runRandom(long seed) throws IOException {
    Random random = new Random(seed);
    Harm harm = Harm.values()[Math.max(0, random.nextInt(7) - 3)];
    StringBuilder what = new StringBuilder("seed " + seed + ": " + harm + " ");
    Path directory = damaged(store -> {
      List<Path> files = new ArrayList<>(files(store, name -> true));
      for (int weight = 0; weight < 3; weight++) {
        files.addAll(files(store, name -> name.matches(".*\\.(sst|log|mv)")));
      }
      Path file = files.get(random.nextInt(files.size()));
      what.append(file.getFileName());
      harm.apply(file, random);
    });
    try {
      check(directory);
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError(kind + ", " + what, e);
    }
    DurableFiles.delete(directory);
  }

  /** Uses a damaged store as a node would, and returns its loss. */
  Loss check(Path directory) throws IOException {
    Loss loss;
    Map<String, String> found;
    try (KeyValueStore store = kind.open(directory)) {
      if (store.loss().isEmpty() && !readsExactly(store)) {
        store.salvage();
      }
      loss = store.loss();
      found = Model.read(store, KeyRange.ALL);
      assertThat(everWritten.containsAll(found.entrySet()))
          .as("values were written")
          .isTrue();
      List<Map<String, String>> possible = loss.recentWrites() ? history : List.of(content());
      assertThat(possible.stream().anyMatch(expected -> explains(loss, expected, found)))
          .as("%s explains the differences", loss)
          .isTrue();
      store.write(new Batch().delete(Model.key(KEYS)));
    }
    try (KeyValueStore store = kind.open(directory)) {
      assertThat(store.loss()).isEqualTo(loss);
      assertThat(Model.read(store, KeyRange.ALL).equals(found)).isTrue();
    }
    return loss;
  }

  /** Returns false if a read met damage. All other reads must be right. */
  private boolean readsExactly(KeyValueStore store) throws IOException {
    boolean sound = true;
    for (int number = 0; number < KEYS; number++) {
      byte[] key = Model.key(number);
      String expected = content().get(Model.text(key));
      assertThat(expected == null || store.mayContain(key)).isTrue();
      try {
        byte[] value = store.get(key);
        assertThat(value == null ? null : Model.text(value)).isEqualTo(expected);
      } catch (DamageException e) {
        sound = false;
      }
    }
    try {
      assertThat(Model.read(store, KeyRange.ALL).equals(content())).isTrue();
    } catch (DamageException e) {
      sound = false;
    }
    return sound;
  }

  private static boolean explains(
      Loss loss, Map<String, String> expected, Map<String, String> found) {
    return expected.keySet().stream()
            .allMatch(key -> found.containsKey(key) || loss.covers(Model.bytes(key)))
        && found.entrySet().stream()
            .allMatch(entry -> entry.getValue().equals(expected.get(entry.getKey()))
                || loss.mayBeOutdated(Model.bytes(entry.getKey())));
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : DurableFiles.list(from)) {
      Files.copy(file, to.resolve(file.getFileName()));
    }
  }
}
