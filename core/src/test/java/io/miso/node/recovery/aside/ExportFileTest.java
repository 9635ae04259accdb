package io.miso.node.recovery.aside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.EWFlag;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.TestNodes;
import io.miso.node.codec.StateCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExportFileTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);

  @TempDir
  Path directory;

  @Test
  void everyLine_hasWhatTheCrdtShows_andTheStateItself() throws Exception {
    Map<String, Crdt<?>> states = new LinkedHashMap<>();
    states.put("5", PNCounter.empty().add(REPLICA, 5).state());
    states.put("true", EWFlag.empty().enable(REPLICA).state());
    states.put(
        "[1,\"a\\n\"]",
        ORSet.empty()
            .add(REPLICA, Value.of("a\n"))
            .state()
            .add(REPLICA, Value.of(1))
            .state());
    states.put("[{\"base64\":\"AQI=\"}]", register(Value.of(new byte[] {1, 2})));
    states.put("[\"NaN\"]", register(Value.of(Double.NaN)));
    states.put(
        "[{\"b\":[null,1.5,true]}]",
        register(Value.object(
            Map.of("b", Value.array(List.of(Value.nullValue(), Value.of(1.5), Value.of(true)))))));
    states.put("null", LWWRegister.empty());
    states.put(
        "[{\"key\":\"k\",\"type\":\"PNCounter\",\"value\":2}]",
        ORMap.empty()
            .update(Value.of("k"), PNCounter.empty(), value -> value.add(REPLICA, 2))
            .state());
    Map<CrdtKey, Crdt<?>> named = new LinkedHashMap<>();
    states.forEach((shown, state) -> named.put(key("name " + shown, state), state));

    List<String> lines = written(named);

    assertThat(lines).hasSize(states.size());
    int next = 0;
    for (Map.Entry<String, Crdt<?>> each : states.entrySet()) {
      String line = lines.get(next++);
      assertThat(line).contains("\"value\":" + each.getKey() + ",\"state\":\"");
      assertThat(state(line)).isEqualTo(each.getValue());
    }
  }

  @Test
  void everyType_canBeExported() throws Exception {
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    for (CrdtType type : CrdtType.values()) {
      states.put(key("x", type.empty()), type.empty());
    }

    assertThat(written(states)).hasSize(CrdtType.values().length);
  }

  @Test
  void file_isForItsOwnerAlone_inADirectoryThatIsMadeForIt() throws Exception {
    Path file = ExportFile.in(directory.resolve("a/b"), TestNodes.id(7), 1_700_000_000_123L);
    ExportFile.write(file, Map.of(key("x", PNCounter.empty()), PNCounter.empty()));

    assertThat(file.getFileName())
        .hasToString("miso-export-00000000000000000000000000000007-20231114T221320.123Z.jsonl");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void fileThatCannotBeWritten_leavesNothingBehind() throws Exception {
    Path file = ExportFile.in(directory, TestNodes.id(7), 0);
    Files.createDirectories(file.resolve("in the way"));

    assertThatThrownBy(() -> ExportFile.write(file, Map.of())).isInstanceOf(IOException.class);

    assertThat(directory.toFile().list()).containsExactly(file.getFileName().toString());
  }

  @Test
  void largeHash_isWrittenInParts_whichRestoreItsFieldsAndTheirExpiryTimes() throws Exception {
    CountingMap hash = CountingMap.empty();
    for (int field = 0; field < 40; field++) {
      hash = hash.put(REPLICA, 1, Value.of(field), Value.of("x".repeat(30_000))).state();
    }
    hash = hash.expire(new ReplicaId(2, 1, 1), 5, Value.of(0), 100).state();
    Path file = ExportFile.in(directory, TestNodes.id(7), 0);

    ExportFile.write(file, Map.of(key("x", hash), hash), 20_000);

    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(41);
    Crdt<?> current = hash.delete().state();
    for (String text : lines) {
      ExportLine line = ExportLine.parse(
              text.getBytes(StandardCharsets.UTF_8),
              Selection.of(SetAsideRequest.getDefaultInstance()))
          .orElseThrow();
      assertThat(line.hasExpired(10)).isFalse();
      Restoration restoration = Restoration.of(line.state(), current, Set.of(), 10);
      current = Crdt.join(current, restoration.delta());
      assertThat(restoration.isVisibleIn(current, 10)).isTrue();
    }
    assertThat(((CountingMap) current.at(10)).entries()).isEqualTo(hash.at(10).entries());
    assertThat(((CountingMap) current.at(100)).size()).isEqualTo(39);
  }

  private List<String> written(Map<CrdtKey, Crdt<?>> states) throws IOException {
    Path file = ExportFile.in(directory, TestNodes.id(7), 0);
    ExportFile.write(file, states);
    return Files.readAllLines(file);
  }

  private static Crdt<?> register(Value value) {
    return MVRegister.empty().assign(REPLICA, value).state();
  }

  private static CrdtKey key(String name, Crdt<?> state) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, state.type());
  }

  private static Crdt<?> state(String line) throws Exception {
    try (JsonParser json = new JsonFactory().createParser(line)) {
      while (!"state".equals(json.currentName())) {
        json.nextToken();
      }
      json.nextToken();
      return StateCodec.decode(CrdtState.parseFrom(json.getBinaryValue()));
    }
  }
}
