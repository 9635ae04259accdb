package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.storage.store.DamageTrial.Harm;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damage is local, and is never read as a value or as an absent key. {@link DamageTrial#check} asserts the latter in every test. */
final class SalvageTest {
  private static DamageTrial rocks;
  private static DamageTrial java;

  @BeforeAll
  static void buildStores(@TempDir Path first, @TempDir Path second) throws IOException {
    rocks = new DamageTrial(StoreKind.ROCKS, first);
    java = new DamageTrial(StoreKind.JAVA, second);
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void randomDamage_isReported(StoreKind kind) throws IOException {
    runRandom(kind, 0, 5);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void muchRandomDamage_isReported(StoreKind kind) throws IOException {
    runRandom(kind, 5, Integer.getInteger("miso.damages", 1000));
  }

  private static void runRandom(StoreKind kind, int firstSeed, int count) throws IOException {
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      (kind == StoreKind.ROCKS ? rocks : java).runRandom(seed);
    }
  }

  @Test
  void badBlock_losesFewKeys_andItsFileIsKept() throws IOException {
    Path directory = rocks.damaged(store -> flipMiddle(largest(store, ".sst")));
    Path table = largest(directory.resolve("miso.db"), ".sst");
    byte[] damaged = Files.readAllBytes(table);

    Loss loss = rocks.check(directory);

    assertThat(loss.recentWrites()).isFalse();
    assertThat(loss.outdated()).isEmpty();
    assertThat(rocks.content().keySet())
        .filteredOn(key -> loss.covers(Model.bytes(key)))
        .hasSizeBetween(1, rocks.content().size() / 10);
    assertThat(directory.resolve("miso.damaged/1").resolve(table.getFileName()))
        .hasBinaryContent(damaged);
  }

  @Test
  void badEntryInThePureJavaStore_losesOneKey() throws IOException {
    Map.Entry<String, String> entry = java.content().entrySet().stream()
        .filter(each -> each.getValue().length() > 100)
        .findFirst()
        .orElseThrow();
    Path directory = java.damaged(store -> {
      Path file = largest(store, ".mv");
      String bytes = Model.text(Files.readAllBytes(file));
      flip(file, bytes.lastIndexOf(entry.getValue()));
    });

    Loss loss = java.check(directory);

    assertThat(java.content().keySet())
        .filteredOn(key -> loss.covers(Model.bytes(key)))
        .containsExactly(entry.getKey());
  }

  @Test
  void missingTable_losesItsRange_untilTheLossIsCleared() throws IOException {
    Path directory = rocks.damaged(store -> Files.delete(largest(store, ".sst")));

    assertThat(rocks.check(directory).ranges()).hasSize(1);

    try (KeyValueStore store = StoreKind.ROCKS.open(directory)) {
      assertThat(Model.read(store, KeyRange.ALL)).isNotEmpty();
      store.clearLoss();
    }
    try (KeyValueStore store = StoreKind.ROCKS.open(directory)) {
      assertThat(store.loss()).isEqualTo(Loss.NONE);
    }
  }

  @ParameterizedTest
  @EnumSource
  void damagedManifest_losesNothing(Harm harm) throws IOException {
    Path directory = rocks.damaged(store -> {
      harm.apply(largest(store, "MANIFEST"), new Random(1));
      harm.apply(store.resolve("CURRENT"), new Random(1));
    });

    assertThat(rocks.check(directory)).isEqualTo(Loss.NONE);
  }

  @Test
  void withoutManifestAndItsCopy_tablesAreReadButInDoubt() throws IOException {
    Path directory = rocks.damaged(store -> {
      Files.delete(largest(store, "MANIFEST"));
      Files.delete(store.resolve("copy-of-manifest"));
    });

    assertThat(rocks.check(directory)).isEqualTo(Loss.UNKNOWN);
    try (KeyValueStore store = StoreKind.ROCKS.open(directory)) {
      assertThat(Model.read(store, KeyRange.ALL))
          .hasSizeGreaterThan(rocks.content().size() / 2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void damagedLog_losesRecentWrites(Harm harm) throws IOException {
    Path directory = rocks.damaged(store -> harm.apply(largest(store, ".log"), new Random(1)));

    assertThat(rocks.check(directory)).isEqualTo(Loss.RECENT_WRITES);
  }

  @Test
  void damageInTheMiddleOfTheLog_showsEvenIfTheAcknowledgedNumberLags() throws IOException {
    Path directory = rocks.damaged(store -> {
      flip(largest(store, ".log"), 100);
      AcknowledgedSequence.create(store, 0);
    });

    assertThat(rocks.check(directory)).isEqualTo(Loss.RECENT_WRITES);
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void tornTail_isNoDamage(StoreKind kind) throws IOException {
    DamageTrial trial = kind == StoreKind.ROCKS ? rocks : java;
    byte[] torn = {1, 2, 3, 4, 100, 0, 1, 9, 9, 9}; // a header, and 3 of its 100 bytes
    Path directory = trial.damaged(store -> Files.write(
        largest(store, kind == StoreKind.ROCKS ? ".log" : ".mv"), torn, StandardOpenOption.APPEND));

    assertThat(trial.check(directory)).isEqualTo(Loss.NONE);
    assertThat(directory.resolve("miso.damaged")).doesNotExist();
  }

  @Test
  void damagedLossFile_putsEverythingInDoubt() throws IOException {
    Path directory = rocks.damaged(store -> {
      LossFile.write(store, Loss.RECENT_WRITES);
      flip(store.resolve("loss"), 0);
    });

    assertThat(rocks.check(directory)).isEqualTo(Loss.UNKNOWN);
  }

  private static Path largest(Path store, String namePart) throws IOException {
    return DamageTrial.files(store, name -> name.contains(namePart)).stream()
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  private static void flipMiddle(Path file) throws IOException {
    flip(file, Files.size(file) / 2);
  }

  private static void flip(Path file, long position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int before = bytes.read();
      bytes.seek(position);
      bytes.write(before ^ 1);
    }
  }
}
