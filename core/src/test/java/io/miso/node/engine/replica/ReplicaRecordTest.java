package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReplicaRecordTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final int SEEDS = 2_000;

  @Test
  void record_hasAllFieldsOfItsReplica() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      Published version = version(random);
      CrdtKey key = new CrdtKey(OBJECT, name(random), CrdtType.PNCOUNTER);
      byte[] record = encode(key, version);
      Published view = ReplicaRecord.from(record);

      assertThat(fields(view)).as("seed %d", seed).isEqualTo(fields(version));
      assertThat(fields(view.decoded())).isEqualTo(fields(version));
      assertThat(fields(view.restored(!view.restored())))
          .isEqualTo(fields(version.restored(!version.restored())));
      assertThat(ReplicaRecord.key(record, OBJECT)).isEqualTo(key);
      assertThat(ReplicaRecord.hasName(record, key.name())).isTrue();
      assertThat(ReplicaRecord.hasName(record, key.name() + "x")).isFalse();
    }
  }

  @Test
  void name_isNotConfusedWithOneOfTheSameLowBytes() {
    Published state = Published.of(PNCounter.empty(), true, 1, 0, null, 0);
    for (List<String> names : List.of(List.of("a", "\u0161"), List.of("\u0161", "a"))) {
      CrdtKey key = new CrdtKey(OBJECT, names.get(0), CrdtType.PNCOUNTER);
      byte[] record = encode(key, state);

      assertThat(ReplicaRecord.hasName(record, names.get(1))).isFalse();
    }
  }

  @Test
  void read_marksTheRecordAsUsed_forLaterViews() {
    byte[] record = encode(new CrdtKey(OBJECT, "a", CrdtType.PNCOUNTER), version(new Random(1)));
    var unused = ReplicaRecord.from(record).state();

    assertThat(ReplicaRecord.from(record).endsUse()).isFalse();
    assertThat(ReplicaRecord.from(record).endsUse()).isTrue();
  }

  private static byte[] encode(CrdtKey key, Published version) {
    return ((ReplicaRecord) new RecordCodec().encode(key, 0, version)).bytes();
  }

  private static Published version(Random random) {
    ReplicaId writer = new ReplicaId(random.nextInt(3), -1, 1 + anySize(random) / 2);
    long nowMs = random.nextLong(1L << 42);
    PNCounter counter = PNCounter.empty().add(writer, 1 + random.nextInt(1_000)).state();
    if (random.nextBoolean()) {
      TimedChange<PNCounter> change = TimedChange.of(counter, TimedChange.Context.at(nowMs));
      change.expireAt(writer, nowMs + 1_000);
      counter = change.state();
    }
    long version = 1 + anySize(random) / 2;
    Published state = Published.of(
        counter,
        random.nextBoolean(),
        version,
        random.nextBoolean() ? 0 : random.nextLong(version) + 1,
        random.nextBoolean() ? null : writer,
        random.nextLong());
    return random.nextBoolean() ? state : state.asOf(nowMs + random.nextInt(2_000));
  }

  private static long anySize(Random random) {
    return random.nextLong() >>> random.nextInt(1, Long.SIZE);
  }

  /** Includes unpaired surrogates. */
  private static String name(Random random) {
    int length = random.nextInt(100) == 0 ? ReplicaRecord.MAX_NAME_LENGTH : random.nextInt(300);
    int bound = random.nextBoolean() ? 0x100 : 0x10000;
    StringBuilder name = new StringBuilder();
    while (name.length() < length) {
      name.append((char) random.nextInt(bound));
    }
    return name.toString();
  }

  private static List<Object> fields(Published state) {
    return Arrays.asList(
        state.state(),
        state.shown(),
        List.of(
            state.version(),
            state.joinedVersion(),
            state.quietAtMs(),
            state.nextMs(),
            state.weight()),
        List.of(state.restored(), state.isLive(), state.expires(), state.isEmptyWithDeadline()),
        state.replica());
  }
}
