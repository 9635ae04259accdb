package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.storage.format.FormatTwoStates;
import io.miso.node.storage.format.ReplicaCodec;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The bytes are those that release 0.3.0 stores. */
final class FormatTwoStatesTest {
  private static final ReplicaId WRITER = new ReplicaId(1, 2, 3);
  private static final String WRITER_BYTES = "01" + "0100000000000000" + "0200000000000000" + "03";
  private static final String REGISTER = "07" + "64" + "0114140000" + "010007" + "026869";
  private static final String CELLS =
      "08" + "64" + "0e" + "010101" + "010001610e026869" + "01090162090a" + "00";

  @Test
  void registerWithATtl() throws IOException {
    TimedChange<LWWRegister> change =
        TimedChange.of(LWWRegister.empty(), TimedChange.Context.at(100));
    change.write(change.visible().assign(WRITER, 7, Value.of("hi")), WRITER, 110);

    assertReads("10" + WRITER_BYTES + "0d" + REGISTER, change.state());
  }

  @Test
  void cells() throws IOException {
    TimedChange<CountingMap> change =
        TimedChange.of(CountingMap.empty(), TimedChange.Context.at(100));
    change.write(change.visible().put(WRITER, 7, Value.of("a"), Value.of("hi")), WRITER);
    change.write(change.visible().increment(WRITER, Value.of("b"), Value.of(5)), WRITER);

    assertReads("10" + WRITER_BYTES + "15" + CELLS, change.state());
  }

  @Test
  void counterOfTwoWriters() throws IOException {
    PNCounter counter = counter(WRITER, 5, 100).join(counter(new ReplicaId(1, 2, 4), 6, 101));

    assertReads("01" + "02" + WRITER_BYTES + "0500c801" + "0104" + "060002" + "00", counter);
  }

  @Test
  void message_asARecordAndAsAPart() throws IOException {
    PNCounter counter = counter(WRITER, 5, 100);
    RecordBuffer out = new RecordBuffer(0);
    out.putByte(2).putMessage(StateCodec.encode(counter));

    assertReads(HexFormat.of().formatHex(out.toArray()), counter);
    assertThat(
            ReplicaCodec.decodePart(StateCodec.encode(counter).toByteArray(), CrdtType.PNCOUNTER))
        .isEqualTo(counter);
  }

  @Test
  void changedBytes_areRejected_orValid() throws Exception {
    int rejected = 0;
    int cases = 2_000;
    for (int seed = 0; seed < cases; seed++) {
      Random random = new Random(seed);
      byte[] bytes = HexFormat.of().parseHex(List.of(REGISTER, CELLS).get(seed % 2));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
      try {
        Crdt<?> decoded = FormatTwoStates.readOfOneWriter(bytes, WRITER);
        assertThat(StateCodec.decode(StateCodec.encode(decoded)))
            .as("seed %d", seed)
            .isEqualTo(decoded);
      } catch (IOException expected) {
        rejected++;
      }
    }
    assertThat(rejected).isBetween(100, cases - 100);
  }

  /** The messages are compared because equality ignores write times. */
  private static void assertReads(String hex, Crdt<?> expected) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(HexFormat.of().parseHex(hex));
    Crdt<?> state =
        requireNonNull(new ReplicaCodec().read(in, expected.type()).state()).get();

    assertThat(in.isAtEnd()).isTrue();
    assertThat(StateCodec.encode(state)).isEqualTo(StateCodec.encode(expected));
  }

  private static PNCounter counter(ReplicaId writer, long total, long timeMs) {
    return PNCounter.empty()
        .add(writer, total)
        .state()
        .withMetadata(PNCounter.empty().deadlines(), WriteTimes.of(writer, timeMs));
  }
}
