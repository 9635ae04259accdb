package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.codec.RandomStates;
import io.miso.node.codec.StateCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReplicaCodecTest {
  private static final int SEEDS = 300;

  /** The messages are compared because equality ignores write times. */
  @ParameterizedTest
  @EnumSource(
      names = {
        "PNCOUNTER",
        "LWW_REGISTER",
        "MV_REGISTER",
        "COUNTING_REGISTER",
        "COUNTING_MAP",
        "SORTED_SET",
        "LIST",
        "LOG",
        "HYPER_LOG_LOG"
      })
  void sequenceOfStates_isDecodedUnchanged(CrdtType type) throws IOException {
    int compactWithDeadline = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      List<Crdt<?>> states = samples(type, new Random(seed));
      RecordBuffer out = new RecordBuffer(0);
      ReplicaCodec writer = new ReplicaCodec();
      states.forEach(state -> writer.write(out, state, null, List.of()));

      CodedInputStream in = CodedInputStream.newInstance(out.toArray());
      ReplicaCodec reader = new ReplicaCodec();
      for (Crdt<?> state : states) {
        Crdt<?> decoded = requireNonNull(reader.read(in).state()).get();
        assertThat(decoded).as("seed %d", seed).isEqualTo(state);
        assertThat(StateCodec.encode(decoded))
            .as("seed %d", seed)
            .isEqualTo(StateCodec.encode(state));
        compactWithDeadline += state.expires() && CompactStates.writerOf(state) != null ? 1 : 0;
      }
    }
    assertThat(compactWithDeadline > 20).isEqualTo(type != CrdtType.MV_REGISTER);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "PNCOUNTER",
        "LWW_REGISTER",
        "COUNTING_REGISTER",
        "COUNTING_MAP",
        "SORTED_SET",
        "LIST"
      })
  void changedCompactState_isRejected_orValid(CrdtType type) throws Exception {
    int rejected = 0;
    int accepted = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      for (Crdt<?> state : samples(type, random)) {
        ReplicaId writer = CompactStates.writerOf(state);
        if (writer == null) {
          continue;
        }
        RecordBuffer out = new RecordBuffer(0);
        CompactStates.write(out, state, writer);
        byte[] bytes = out.toArray();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
        try {
          Crdt<?> decoded = CompactStates.read(bytes, writer);
          assertThat(StateCodec.decode(StateCodec.encode(decoded)))
              .as("seed %d", seed)
              .isEqualTo(decoded);
          accepted++;
        } catch (IOException expected) {
          rejected++;
        }
      }
    }
    assertThat(Math.min(rejected, accepted)).isGreaterThan(50);
  }

  /** These bytes are stored on disk and sent to peers. */
  @Test
  void registerWithATtl_hasAFixedEncoding() {
    ReplicaId writer = new ReplicaId(1, 2, 3);
    TimedChange<LWWRegister> change =
        TimedChange.of(LWWRegister.empty(), TimedChange.Context.at(100));
    change.write(change.visible().assign(writer, 7, Value.of("hi")), writer, 110);

    RecordBuffer out = new RecordBuffer(0);
    new ReplicaCodec().write(out, change.state(), null, List.of());

    String replica = "01" + "0100000000000000" + "0200000000000000" + "03";
    String lifetime = "01" + "14" + "14" + "00" + "00";
    assertThat(HexFormat.of().formatHex(out.toArray()))
        .isEqualTo("10" + replica + "0d" + "07" + "64" + lifetime + "010007" + "026869");
  }

  @Test
  void cells_haveAFixedEncoding() {
    ReplicaId writer = new ReplicaId(1, 2, 3);
    TimedChange<CountingMap> change =
        TimedChange.of(CountingMap.empty(), TimedChange.Context.at(100));
    change.write(change.visible().put(writer, 7, Value.of("a"), Value.of("hi")), writer);
    change.write(change.visible().increment(writer, Value.of("b"), Value.of(5)), writer);

    RecordBuffer out = new RecordBuffer(0);
    CompactStates.write(out, change.state(), writer);

    String assignment = "01" + "00" + "0161" + "0e" + "026869";
    String contribution = "01" + "09" + "0162" + "09" + "0a";
    assertThat(HexFormat.of().formatHex(out.toArray()))
        .isEqualTo("08" + "64" + "0e" + "010101" + assignment + contribution + "00");
  }

  private static List<Crdt<?>> samples(CrdtType type, Random random) {
    List<Crdt<?>> states = new ArrayList<>(RandomStates.deltas(type, random));
    states.add(RandomStates.state(type, random));
    return states;
  }
}
