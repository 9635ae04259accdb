package io.miso.node.replication.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.miso.crdt.Crdt;
import io.miso.crdt.GCounter;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.ReceivedStates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class LogCodecTest {

  private static final BulkProgress PROGRESS =
      BulkProgress.newBuilder().setFunction("f").build();

  @Test
  void records_surviveEncoding_andCompression() {
    for (int seed = 0; seed < 200; seed++) {
      List<LogRecord> records = records(new SplittableRandom(seed), seed % 40);
      assertThat(LogEntry.of("f", records).records()).as("seed %d", seed).isEqualTo(records);
      assertThat(LogEntry.ofBulk(records, PROGRESS).records())
          .as("seed %d", seed)
          .isEqualTo(records);
    }
  }

  @Test
  void bulkRange_isCompressed() {
    List<LogRecord> records = records(new SplittableRandom(1), 500);
    assertThat(LogEntry.ofBulk(records, PROGRESS).encoded().getSerializedSize())
        .isLessThan(LogEntry.of("f", records).encoded().getSerializedSize() * 3 / 4);
  }

  @Test
  void damagedRecords_areRefused_orAreValidStates() throws Exception {
    int refused = 0;
    for (int seed = 0; seed < 5_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<LogRecord> records = records(random, 1 + random.nextInt(8));
      EncodedStates sound = (seed % 5 == 0
              ? LogEntry.ofBulk(records, PROGRESS)
              : LogEntry.of("f", records))
          .encoded();
      byte[] bytes = sound.getRecords().toByteArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
      EncodedStates damaged = sound.toBuilder()
          .setRecords(ByteString.copyFrom(Arrays.copyOf(bytes, length)))
          .build();
      List<Incoming> decoded;
      try {
        decoded = LogCodec.decode(damaged, 1 << 20);
      } catch (MalformedStateException expected) {
        refused++;
        continue;
      }
      for (Incoming each : decoded) {
        assertThat(each.state().type()).isEqualTo(each.key().type());
        assertThat(StateCodec.decode(StateCodec.encode(each.state())))
            .as("seed %d", seed)
            .isEqualTo(each.state());
      }
    }
    assertThat(refused).isBetween(1_000, 4_999);
  }

  @Test
  void batch_isLimitedInStates_andInInflatedSize() {
    EncodedStates range =
        LogEntry.ofBulk(records(new SplittableRandom(1), 500), PROGRESS).encoded();
    Batch twice = Batch.newBuilder().addEncoded(range).addEncoded(range).build();
    assertThatThrownBy(
            () -> ReceivedStates.decode(twice.getEncodedList(), range.getInflatedBytes() + 1L))
        .hasMessageContaining("exceed the size limit");
    Batch many =
        Batch.newBuilder().addEncoded(range.toBuilder().setCount(70_000)).build();
    assertThatThrownBy(() -> ReceivedStates.decode(many.getEncodedList(), 1 << 20))
        .hasMessageContaining("more than 65536 compressed states");
    assertThatThrownBy(
            () -> LogCodec.decode(range.toBuilder().setInflatedBytes(100).build(), 1 << 20))
        .hasMessageContaining("inflated size");
  }

  @Test
  void writer_splitsOnlyATransactionThatIsTooLarge() {
    List<LogRecord> records = new ArrayList<>();
    for (int size : new int[] {3, 3, 9, 1}) {
      for (int i = 0; i < size; i++) {
        Crdt<?> state = PNCounter.empty().add(new ReplicaId(1, 1, 1), 1).state();
        CrdtKey key =
            new CrdtKey(new ObjectKey("f", "o"), "n" + (10 + records.size()), state.type());
        records.add(
            new LogRecord(key, LogRecord.Kind.DELTA, new Delta(state, 0, Versions.UNKNOWN), i > 0));
      }
    }
    List<LogEntry> entries = LogWriter.write("f", records, 5 * records.get(0).weight());

    assertThat(entries).extracting(LogEntry::size).containsExactly(3, 5, 5, 3);
  }

  private static List<LogRecord> records(SplittableRandom random, int count) {
    List<LogRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ReplicaId one = new ReplicaId(random.nextInt(2), 7, 1 + random.nextInt(2));
      ReplicaId other = new ReplicaId(9, 9, 1);
      long amount = 1L + random.nextInt(1_000);
      Crdt<?> state = random.nextBoolean()
          ? PNCounter.empty()
              .add(one, amount)
              .state()
              .subtract(other, amount / 2 + 1)
              .state()
          : GCounter.empty().add(one, amount).state();
      CrdtKey key = new CrdtKey(
          new ObjectKey("f", "objekt-ä" + random.nextInt(3)), "user:" + i, state.type());
      records.add(new LogRecord(
          key,
          random.nextBoolean() ? LogRecord.Kind.DELTA : LogRecord.Kind.STATE,
          new Delta(state, random.nextInt(1_000), new Versions(i, i + 1L)),
          i > 0 && random.nextBoolean()));
    }
    return records;
  }
}
