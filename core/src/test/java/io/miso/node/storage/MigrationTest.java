package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.Record;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The archives are data directories of killed nodes: one of release 0.1, whose file has no index,
 * and one of release 0.2 in mode {@code sync}.
 */
final class MigrationTest {
  private static final String WITHOUT_INDEX = "release-0.1.zip";
  private static final String WITH_INDEX = "release-0.2.zip";
  private static final long MEMORY_BYTES = 8 << 20;

  @TempDir
  private Path directory;

  private final Map<Long, byte[]> records = new TreeMap<>();

  @ParameterizedTest
  @ValueSource(strings = {WITHOUT_INDEX, WITH_INDEX})
  void firstStart_migratesEveryState_andKeepsTheOldFile(String archive) throws IOException {
    unpack(archive);
    byte[] oldFile = Files.readAllBytes(file(DirectoryMigration.OLD_FILE));
    NodeRecord before = Record.parseFrom(records.get(0L)).getNode();

    try (Storage storage = open()) {
      assertThat(storage.node().id()).isEqualTo(NodeId.of(before.getNodeId()));
      assertThat(storage.node().births().given().last()).isGreaterThan(before.getBirths());
      assertThat(storage.node().durability().lastStamp()).isEqualTo(before.getStamp());
      assertThat(storage.node().incarnation()).isEqualTo(before.getIncarnation() + 1);
      assertHasAllStates(storage.store());
    }

    assertThat(file(DirectoryMigration.KEPT_FILE)).hasBinaryContent(oldFile);
    assertThat(file(DirectoryMigration.OLD_FILE)).doesNotExist();
    try (DataDirectory migrated = DataDirectory.take(directory)) {
      assertThat(migrated.lastCommit())
          .as("makes earlier releases refuse the directory")
          .isPositive();
    }
  }

  @Test
  void replicasKeepTheirWriterIds_andOnlyResultsThatMayBeAwaitedStayInMemory() throws IOException {
    unpack(WITH_INDEX);
    long lastCommit;
    try (FormatOneFile file = FormatOneFile.open(file(DirectoryMigration.OLD_FILE), 0)) {
      lastCommit = file.version();
    }
    long incarnation = Record.parseFrom(records.get(0L)).getNode().getIncarnation();
    int withResults = 0;
    for (byte[] record : records.values()) {
      withResults += Math.min(1, Record.parseFrom(record).getCrdt().getSessionsCount());
    }
    assertThat(withResults).isGreaterThan(30);

    try (Storage storage = open()) {
      assertThat(storage.sessions().goOn(incarnation, lastCommit)).isTrue();
      assertThat(storage.node().copies().copies())
          .extracting(saved -> saved.key().name())
          .as("the bounded counter, and the records with results that have no index entry")
          .containsExactlyInAnyOrder("stock", "last", "large", "session");
      assertThat(storage.node().durability().stored().read(ObjectKey.defaultOf("f"), "device-7"))
          .singleElement()
          .satisfies(saved -> {
            assertThat(((PNCounter) saved.state()).value()).isEqualTo(8);
            assertThat(saved.state().writers()).containsExactly(saved.replica());
          });
    }
  }

  @Test
  void customDisk_isMigrated_whereverACrashInterruptsThat() throws IOException {
    unpack(WITH_INDEX);
    MemoryDisk disk = new MemoryDisk();
    disk.mount().commit(records, List.of());
    List<MemoryDisk> crashes = new ArrayList<>();
    Disk watched = new ForwardingDisk(disk.mount()) {
      @Override
      public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
        super.commit(written, removed);
        crashes.add(disk.copied());
      }
    };

    new Storage(watched, true, TestNodes.id(1), 0).close();

    assertThat(crashes).hasSizeGreaterThan(4);
    for (MemoryDisk crashed : crashes) {
      try (Storage storage = new Storage(crashed.mount(), true, TestNodes.id(1), 0)) {
        assertThat(storage.node().id()).isNotEqualTo(TestNodes.id(1));
        assertHasAllStates(storage.store());
      }
      assertThat(DiskStore.open(crashed.mount()).hasFormatOneRecords()).isFalse();
    }
  }

  @Test
  void unfinishedStore_isDiscarded() throws IOException {
    unpack(WITH_INDEX);
    Files.createFile(file(DirectoryMigration.MARKER));
    try (DataDirectory killed = DataDirectory.take(directory);
        KeyValueStore store = killed.openStore(MEMORY_BYTES)) {
      store.write(new Batch().put(new Keys(0).state(ObjectKey.defaultOf("f"), "x"), new byte[3]));
    }

    try (Storage storage = open()) {
      assertHasAllStates(storage.store());
    }
    assertThat(file(DirectoryMigration.MARKER)).doesNotExist();
  }

  @Test
  void oldFileBesideAUsedStore_stopsTheStart() throws IOException {
    unpack(WITH_INDEX);
    open().close();
    Files.move(file(DirectoryMigration.KEPT_FILE), file(DirectoryMigration.OLD_FILE));

    assertThatThrownBy(this::open).hasMessageContaining("data of two releases");
  }

  @Test
  void withoutEnoughSpace_nothingChanges() throws IOException {
    unpack(WITH_INDEX);

    try (DataDirectory taken = DataDirectory.take(directory)) {
      assertThatThrownBy(
              () -> new DirectoryMigration(taken, MEMORY_BYTES).openStore(() -> 1L << 20))
          .hasMessageContaining("only 1 MiB are free");
    }

    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("miso.lock", "miso.store");
  }

  @Test
  void damagedOldFile_stopsTheStart_andStaysAsItIs() throws IOException {
    unpack(WITH_INDEX);
    Path file = file(DirectoryMigration.OLD_FILE);
    String damaged =
        Files.readString(file, StandardCharsets.ISO_8859_1).replace("device-7", "device-X");
    Files.writeString(file, damaged, StandardCharsets.ISO_8859_1);

    assertThatThrownBy(this::open).hasMessageContaining("wrong checksum");

    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("miso.lock", "miso.store");
    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).isEqualTo(damaged);
  }

  @Test
  void oldFileWithoutItsLastCommits_stopsTheStart() throws IOException {
    unpack(WITH_INDEX);
    try (DataDirectory taken = DataDirectory.take(directory)) {
      taken.noteCommit(taken.lastCommit() + 1);
    }

    assertThatThrownBy(this::open).hasMessageContaining("last commits are missing");
  }

  @Test
  void storeOfANewerFormat_isRefused() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    Batch batch = new Batch();
    new Metadata(
            Head.INITIAL,
            NodeRecord.newBuilder().setFormat(5).build(),
            FunctionTable.getDefaultInstance())
        .write(null, batch);
    DiskStore.open(disk.mount()).write(batch);

    assertThatThrownBy(() -> new Storage(disk.mount(), true, TestNodes.id(1), 0))
        .hasMessageContaining("newer release in format 5");
  }

  private void assertHasAllStates(KeyValueStore store) throws IOException {
    Map<CrdtKey, Crdt<?>> expected = new HashMap<>();
    for (byte[] bytes : records.values()) {
      Record record = Record.parseFrom(bytes);
      if (record.hasCrdt()) {
        CrdtAddress address = record.getCrdt().getAddress();
        Crdt<?> state = ReplicaCodec.decodeState(record.getCrdt().getState());
        ObjectKey object = new ObjectKey(address.getFunction(), address.getObjectId());
        expected.merge(new CrdtKey(object, address.getName(), state.type()), state, Crdt::join);
      }
    }
    DiskInspection migrated = new DiskInspection(store);
    Map<CrdtKey, Crdt<?>> states = migrated.states();
    assertThat(states).hasSizeGreaterThan(20).isEqualTo(expected);
    expected.forEach((key, state) -> assertThat(
            Objects.requireNonNull(states.get(key)).writeTimes().toMap())
        .isEqualTo(state.writeTimes().toMap()));
    assertThat(migrated.notAsIndexed()).isEmpty();
  }

  private Storage open() throws IOException {
    return Storage.open(DataDirectory.take(directory), MEMORY_BYTES, true, TestNodes.id(1), 0);
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void unpack(String archive) throws IOException {
    try (ZipInputStream in =
        new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(archive)))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Files.copy(in, file(entry.getName()));
      }
    }
    try (FormatOneFile file = FormatOneFile.open(file(DirectoryMigration.OLD_FILE), 0)) {
      file.read(records::put);
    }
  }
}
