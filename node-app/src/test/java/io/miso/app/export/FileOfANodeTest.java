package io.miso.app.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.LogId;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.recovery.aside.ExportFile;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.binding.CrdtKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node writes into MISO_EXPORT_DIR, by the class that writes it. */
final class FileOfANodeTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);
  private static final ObjectKey OBJECT = new ObjectKey("f", "o");

  @TempDir
  private Path directory;

  private static CrdtKey key(CrdtType type) {
    return new CrdtKey(OBJECT, type.label(), type);
  }

  @Test
  void expiryTimeOfAField_isRead() throws IOException {
    Instant time = Instant.parse("2200-01-01T00:00:00Z");
    var change =
        ORMap.empty().change(new Field(Value.of("k"), CrdtType.PNCOUNTER), REPLICA, 1, true);
    ORMap map = change
        .withDeadline(PNCounter.empty().add(change.replica(), 5).delta(), time.toEpochMilli())
        .state();
    Path file = directory.resolve("export.jsonl");
    ExportFile.write(file, Map.of(key(CrdtType.OR_MAP), map));

    try (ExportReader reader = new ExportReader(Files.newInputStream(file), 1 << 20)) {
      assertThat(((ExportedCrdt) Objects.requireNonNull(reader.next())).expiry())
          .isEqualTo(new Expiry(
              Optional.empty(),
              Map.of(new Content.Field(Element.of("k"), CrdtKind.PNCOUNTER), time),
              false));
    }
  }

  @Test
  void logEntries_areReadWithTheirElements() throws IOException {
    Value payload = Value.array(List.of(Value.of("value"), Value.of("opened")));
    AppendLog log = AppendLog.empty().append(REPLICA, new LogId(1, 0), payload).state();
    Path file = directory.resolve("export.jsonl");
    ExportFile.write(file, Map.of(key(CrdtType.LOG), log));

    try (ExportReader reader = new ExportReader(Files.newInputStream(file), 1 << 20)) {
      assertThat(((ExportedCrdt) Objects.requireNonNull(reader.next())).content())
          .isEqualTo(new Content.Log(List.of(new LogEntry<>("1-0", Element.of("opened")))));
    }
  }

  @Test
  void redisString_isRefusedWithTheCommandThatRestoresIt() throws IOException {
    Path file = directory.resolve("export.jsonl");
    ExportFile.write(
        file,
        Map.of(
            key(CrdtType.COUNTING_REGISTER),
            CountingRegister.empty().increment(REPLICA, Value.of(1)).state()));

    try (ExportReader reader = new ExportReader(Files.newInputStream(file), 1 << 20)) {
      assertThatThrownBy(reader::next).hasMessageContaining("miso set-aside --restore");
    }
  }

  @Test
  void isReadAsAnExport() throws IOException {
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    PNCounter counter = PNCounter.empty().add(REPLICA, 5).state();
    states.put(key(CrdtType.PNCOUNTER), counter);
    states.put(
        key(CrdtType.OR_SET),
        ORSet.empty().add(REPLICA, Value.of(new byte[] {1, 2})).state());
    states.put(key(CrdtType.OR_MAP), ORMap.empty());
    Path file = directory.resolve("export.jsonl");
    ExportFile.write(file, states);
    try (ExportReader reader = new ExportReader(Files.newInputStream(file), 1 << 20)) {
      assertThat(reader.next())
          .isEqualTo(new ExportedCrdt(
              1, "f", "o", "PNCounter", CrdtKind.PNCOUNTER, new Content.Count(5), Expiry.UNKNOWN));
      assertThat(reader.next())
          .isEqualTo(new ExportedCrdt(
              2,
              "f",
              "o",
              "ORSet",
              CrdtKind.OR_SET,
              new Content.Elements(Set.of(Element.of(new byte[] {1, 2}))),
              Expiry.UNKNOWN));
      assertThat(reader.next())
          .isEqualTo(new ExportedCrdt(
              3,
              "f",
              "o",
              "ORMap",
              CrdtKind.OR_MAP,
              new Content.Entries(Map.of()),
              Expiry.UNKNOWN));
      assertThat(reader.next()).isNull();
    }
  }
}
