package io.miso.node.codec.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Cell;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Lifetime;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.codec.RandomStates;
import io.miso.node.codec.StateCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StateEncoderTest {
  private static final int SEEDS = 150;
  private static final ReplicaId WRITER = new ReplicaId(1, 2, 3);
  private static final String WRITER_BYTES = "01" + "0100000000000000" + "0200000000000000" + "03";

  /** The messages are compared because equality ignores write times. */
  @ParameterizedTest
  @EnumSource
  void sequenceOfStates_isDecodedUnchanged_inAnyOrder(CrdtType type) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      List<Crdt<?>> states = samples(type, new Random(seed));
      RecordBuffer out = new RecordBuffer(0);
      StateEncoder encoder = new StateEncoder(new RecordSequence());
      states.forEach(state -> encoder.write(out, state));

      CodedInputStream in = CodedInputStream.newInstance(out.toArray());
      RecordSequence sequence = new RecordSequence();
      List<EncodedState> encoded = new ArrayList<>();
      while (!in.isAtEnd()) {
        encoded.add(new EncodedState(in, type, sequence, null));
      }
      assertThat(encoded).hasSameSizeAs(states);
      for (int i = states.size() - 1; i >= 0; i--) {
        Crdt<?> decoded = encoded.get(i).decode();
        assertThat(decoded).as("seed %d", seed).isEqualTo(states.get(i));
        assertThat(StateCodec.encode(decoded))
            .as("seed %d", seed)
            .isEqualTo(StateCodec.encode(states.get(i)));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void copyOfARecord_hasTheBytesOfItsState(CrdtType type) {
    for (int seed = 0; seed < SEEDS; seed++) {
      RecordBuffer written = new RecordBuffer(0);
      RecordBuffer copied = new RecordBuffer(0);
      StateEncoder writer = new StateEncoder(new RecordSequence());
      StateEncoder copier = new StateEncoder(new RecordSequence());
      for (Crdt<?> state : samples(type, new Random(seed))) {
        writer.write(written, state);
        PackedState.of(state).writeTo(copied, copier);
      }

      assertThat(copied.toArray()).as("seed %d", seed).isEqualTo(written.toArray());
    }
  }

  @ParameterizedTest
  @EnumSource
  void changedBytes_areRejected_orValid(CrdtType type) throws Exception {
    int rejected = 0;
    int accepted = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      for (Crdt<?> state : samples(type, random)) {
        RecordBuffer out = new RecordBuffer(0);
        new StateEncoder(new RecordSequence()).write(out, state);
        byte[] bytes = out.toArray();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
        Crdt<?> decoded;
        try {
          decoded = new EncodedState(
                  CodedInputStream.newInstance(bytes), type, new RecordSequence(), null)
              .decode();
        } catch (IOException expected) {
          rejected++;
          continue;
        }
        assertThat(StateCodec.decode(StateCodec.encode(decoded)))
            .as("seed %d", seed)
            .isEqualTo(decoded);
        accepted++;
      }
    }
    assertThat(Math.min(rejected, accepted)).isGreaterThan(10);
  }

  @Test
  void valueOfAPackedRegister_isThatOfItsState() {
    List<Value> values = List.of(
        Value.of(true),
        Value.of(false),
        Value.of(-300),
        Value.of(0.5),
        Value.of(""),
        Value.of("\u00e4".repeat(200)),
        Value.of(new byte[200]));
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Crdt<?>> states = samples(CrdtType.LWW_REGISTER, random);
      LWWRegister concurrent = LWWRegister.empty();
      for (int birth = 1; birth <= 4; birth++) {
        ReplicaId writer = new ReplicaId(random.nextInt(3), 1, birth);
        Value value = values.get(random.nextInt(values.size()));
        concurrent = concurrent.join(
            LWWRegister.empty().assign(writer, random.nextInt(3), value).state());
        states.add(concurrent);
        states.add(concurrent.withMetadata(
            Deadlines.of(Lifetime.ofOneReplica(writer, 1, 900, 900, 100, 0)),
            WriteTimes.of(writer, 100)));
      }
      for (Crdt<?> state : states) {
        assertThat(PackedState.of(state).registerValue(Integer.MAX_VALUE))
            .as("seed %d", seed)
            .isEqualTo(((LWWRegister) state).value().orElse(null));
      }
      assertThat(PackedState.of(concurrent).registerValue(3)).isNull();
    }
  }

  @Test
  void firstLongString_isSharedByAPackedState_andIsInPlaceInACopy() {
    Value text = Value.of("\u00e4".repeat(200));
    Value bytes = Value.of(new byte[200]);
    for (Value first : List.of(text, bytes)) {
      CountingRegister register = timed(CountingRegister.empty().assign(WRITER, 7, first));
      ORSet set =
          ORSet.empty().add(WRITER, Value.of("")).state().add(WRITER, first).state();
      Crdt<?> hash = CountingMap.empty()
          .rebuilt(
              Map.of(
                  new Dot(WRITER, 1),
                  new Cell(Cell.Kind.ASSIGNMENT, first, 7, Value.of("next"), null)),
              register.context())
          .withMetadata(register.deadlines(), register.writeTimes());

      assertThat(((CountingRegister) PackedState.of(register).decode()).value()).isSameAs(first);
      for (Crdt<?> state :
          List.of(register, hash, set, timed(set.add(WRITER, Value.of(new byte[300]))))) {
        RecordBuffer copy = new RecordBuffer(0);
        PackedState.of(state).writeTo(copy, new StateEncoder(new RecordSequence()));

        assertThat(PackedState.of(state).decode()).isEqualTo(state);
        assertThat(HexFormat.of().formatHex(copy.toArray())).isEqualTo(hex(state));
      }
    }
  }

  private static <S extends Crdt<S>> S timed(Mutation<S> write) {
    return write.state().withMetadata(write.state().deadlines(), WriteTimes.of(WRITER, 100));
  }

  @Test
  void stateOfManyWriters_isDecodedUnchanged() throws IOException {
    ORSet set = ORSet.empty();
    for (int node = 300; node > 0; node--) {
      set = set.add(new ReplicaId(node, -node, node), Value.of(node % 7)).state();
      set = set.add(new ReplicaId(node, -node, node), Value.of("of " + node)).state();
    }

    assertThat(PackedState.of(set).decode()).isEqualTo(set);
  }

  /** These bytes are stored on disk and sent to peers. */
  @Test
  void stringWithATtl_andItsRenewal_haveAFixedEncoding() {
    TimedChange<CountingRegister> set =
        TimedChange.of(CountingRegister.empty(), TimedChange.Context.at(100));
    set.write(set.visible().assign(WRITER, 7, Value.of("hi")), WRITER, 110);
    TimedChange<CountingRegister> renewal =
        TimedChange.of(set.state(), TimedChange.Context.at(105));
    renewal.expireAt(WRITER, 115);

    String content = "01" + "030000" + "0300" + "02" + "026869" + "0e" + "00";
    assertThat(hex(set.state(), renewal.delta()))
        .isEqualTo("02" + WRITER_BYTES + "c801" + "13" + content + "02" + "000114000000" + "010100"
            + "09" + "0000" + "02" + "00021e000000");
  }

  @Test
  void counterOfTwoWriters_hasAFixedEncoding() {
    PNCounter counter = counter(WRITER, 5, 100).join(counter(new ReplicaId(1, 2, 4), 6, 101));

    assertThat(hex(counter))
        .isEqualTo("04" + WRITER_BYTES + "c801" + "010402" + "05" + "04" + "0005" + "0206");
  }

  private static String hex(Crdt<?>... states) {
    RecordBuffer out = new RecordBuffer(0);
    StateEncoder encoder = new StateEncoder(new RecordSequence());
    List.of(states).forEach(state -> encoder.write(out, state));
    return HexFormat.of().formatHex(out.toArray());
  }

  private static List<Crdt<?>> samples(CrdtType type, Random random) {
    List<Crdt<?>> states = new ArrayList<>(RandomStates.deltas(type, random));
    states.add(RandomStates.state(type, random));
    return states;
  }

  private static PNCounter counter(ReplicaId writer, long total, long timeMs) {
    return PNCounter.empty()
        .add(writer, total)
        .state()
        .withMetadata(PNCounter.empty().deadlines(), WriteTimes.of(writer, timeMs));
  }
}
