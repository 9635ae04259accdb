package io.miso.node.storage.store;

import static io.miso.node.storage.store.Model.bytes;
import static io.miso.node.storage.store.StoreKind.MEMORY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.storage.Backup;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.DiskException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files of a store: creation, replacement and backup. */
final class DataDirectoryTest {
  private static final byte[] KEY = bytes("key");

  @TempDir
  private Path path;

  @TempDir
  private Path elsewhere;

  @Test
  void newStore_usesRocksDb_andAnExistingStoreKeepsItsKind() throws IOException {
    write(path);
    assertThat(path.resolve("miso.db/CURRENT")).exists();

    StoreKind.JAVA.open(elsewhere).close();
    write(elsewhere);
    assertThat(elsewhere.resolve("miso.db/CURRENT")).doesNotExist();
    assertThat(read(elsewhere)).isEqualTo(KEY);
  }

  @Test
  @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
  void pathThatRocksDbMisreads_getsAPureJavaStore_andAMovedRocksDbIsRefused() throws IOException {
    String emoji = Character.toString(0x1F35C);
    write(path.resolve(emoji));
    assertThat(read(path.resolve(emoji))).isEqualTo(KEY);

    Path accent = elsewhere.resolve("café 店 100%;a=b");
    write(accent);
    Path moved = Files.move(accent, elsewhere.resolve(emoji));
    assertThatThrownBy(() -> read(moved)).hasMessageContainingAll("emoji", "move the directory");
    assertThat(read(Files.move(moved, accent))).isEqualTo(KEY);
  }

  @Test
  void vanishedStore_isReported() throws IOException {
    write(path);
    DurableFiles.delete(path.resolve("miso.db"));

    assertThatThrownBy(() -> read(path))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("miso.db is missing");
  }

  @Test
  void discardedStore_isCreatedAgainForTheNextMigration() throws IOException {
    Files.createFile(path.resolve("miso.store"));
    write(path);
    try (DataDirectory directory = DataDirectory.take(path)) {
      directory.discardStore();
      assertThat(directory.hasStore()).isFalse();
      try (KeyValueStore store = directory.openStore(MEMORY_BYTES)) {
        assertThat(store.get(KEY)).isNull();
      }
    }
  }

  @Test
  void replacementThatACrashInterrupted_isFinished() throws IOException {
    write(path);
    Files.move(path.resolve("miso.db"), path.resolve("miso.db.ready"));
    Files.createFile(Files.createDirectory(path.resolve("miso.db")).resolve("000001.sst"));
    Files.createDirectories(path.resolve("miso.db.tmp/1"));

    assertThat(read(path)).isEqualTo(KEY);
    assertThat(path.toFile().list()).containsExactlyInAnyOrder("miso.db", "miso.lock");
  }

  @Test
  void pureJavaStore_reclaimsSpace() throws IOException {
    ManualScheduler scheduler = new ManualScheduler();
    try (KeyValueStore store = StoreKind.JAVA.open(path, scheduler)) {
      store.write(new Batch().put(KEY, KEY));
      for (int round = 0; round < 15; round++) {
        store.write(new Batch().put(bytes("large"), new byte[1 << 20]));
        scheduler.runAll();
      }
      assertThat(store.get(KEY)).isEqualTo(KEY);
    }
    assertThat(Files.size(path.resolve("miso.db/entries.mv"))).isLessThan(10 << 20);
    assertThat(path.resolve("miso.damaged")).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void backup_hasTheBatchesBeforeIt_whileWritesContinue(StoreKind kind) throws IOException {
    Model model = new Model();
    Random random = new Random(1);
    Path backup = elsewhere.resolve("new/backup");
    try (KeyValueStore store = kind.open(path)) {
      model.write(store, Model.randomBatch(random, 500, 500));
      try (Snapshot snapshot = store.snapshot();
          Backup written = Backup.into(backup)) {
        written.copy(snapshot.sizes(), (file, offset) -> {
          store.write(Model.randomBatch(random, 500, 10));
          return snapshot.read(file, offset, 16_000);
        });
        written.finish();
      }
    }

    assertThat(path.resolve("miso.db.tmp")).isEmptyDirectory();
    try (DataDirectory directory = DataDirectory.take(backup);
        KeyValueStore restored = directory.openStore(MEMORY_BYTES)) {
      assertThat(Model.read(restored, KeyRange.ALL)).isEqualTo(model.entries);
      assertThat(restored.loss()).isEqualTo(Loss.NONE);
      assertThat(directory.isRestored()).isTrue();
      directory.clearRestored();
      assertThat(directory.isRestored()).isFalse();
    }
  }

  @Test
  void backup_neverOverwrites_andLeavesNothingIfItFails() throws IOException {
    write(path);
    assertThatThrownBy(() -> Backup.into(path)).hasMessageContaining("not an empty directory");

    for (String name : List.of("short", "../outside")) {
      try (Backup backup = Backup.into(elsewhere)) {
        assertThatThrownBy(() -> backup.copy(Map.of(name, 1L), (file, offset) -> new byte[0]))
            .hasMessageContaining(name.equals("short") ? "wrong size" : "invalid file name");
      }
      assertThat(elsewhere).isEmptyDirectory();
    }
  }

  @Test
  void unfinishedBackup_isRefusedAsADataDirectory() throws IOException {
    try (Backup backup = Backup.into(elsewhere)) {
      backup.copy(Map.of(), (file, offset) -> new byte[0]);
      Files.copy(elsewhere.resolve("miso.lock"), path.resolve("miso.lock"));
    }

    assertThatThrownBy(() -> read(path)).hasMessageContaining("miso.db is missing");
  }

  @Test
  void snapshotOfADamagedStore_fails() throws IOException {
    try (KeyValueStore store = StoreKind.ROCKS.open(path)) {
      store.write(Model.randomBatch(new Random(1), 500, 500));
    }
    try (KeyValueStore store = StoreKind.ROCKS.open(path)) {
      Path table = DamageTrial.files(path.resolve("miso.db"), name -> name.endsWith(".sst"))
          .get(0);
      byte[] bytes = Files.readAllBytes(table);
      bytes[100] ^= 1;
      Files.write(table, bytes);

      assertThatThrownBy(store::snapshot).isInstanceOf(DamageException.class);
    }
    assertThat(path.resolve("miso.db.tmp")).isEmptyDirectory();
  }

  private static void write(Path path) throws IOException {
    try (DataDirectory directory = DataDirectory.take(path);
        KeyValueStore store = directory.openStore(MEMORY_BYTES)) {
      store.write(new Batch().put(KEY, KEY));
    }
  }

  private static byte[] read(Path path) throws IOException {
    try (DataDirectory directory = DataDirectory.take(path);
        KeyValueStore store = directory.openStore(MEMORY_BYTES)) {
      return Objects.requireNonNull(store.get(KEY));
    }
  }
}
