package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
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
      ExpandedReplica replica = replica(new Random(seed));

      byte[] record = ReplicaRecord.of(replica, new RecordBuffer(0));
      ExpandedReplica expanded = ReplicaRecord.expand(
          record, ReplicaRecord.published(record), OBJECT, replica.unsaved != null);

      assertThat(fields(expanded)).as("seed %d", seed).isEqualTo(fields(replica));
      assertThat(ReplicaRecord.hasName(record, replica.key.name())).isTrue();
      assertThat(ReplicaRecord.hasName(record, replica.key.name() + "x")).isFalse();
    }
  }

  @Test
  void name_isNotConfusedWithOneOfTheSameLowBytes() {
    Published state = new Published(PNCounter.empty(), true, 1, 0, null, 0);
    for (List<String> names : List.of(List.of("a", "\u0161"), List.of("\u0161", "a"))) {
      CrdtKey key = new CrdtKey(OBJECT, names.get(0), CrdtType.PNCOUNTER);
      byte[] record = ReplicaRecord.of(new ExpandedReplica(key, null, state), new RecordBuffer(0));

      assertThat(ReplicaRecord.hasName(record, names.get(1))).isFalse();
    }
  }

  @Test
  void read_marksTheRecordAsUsed_forLaterViews() {
    byte[] record = ReplicaRecord.of(replica(new Random(1)), new RecordBuffer(0));
    var unused = ReplicaRecord.published(record).state();

    assertThat(ReplicaRecord.published(record).endsUse()).isFalse();
    assertThat(ReplicaRecord.published(record).endsUse()).isTrue();
  }

  private static ExpandedReplica replica(Random random) {
    ReplicaId writer = new ReplicaId(random.nextInt(3), -1, 1 + anySize(random) / 2);
    long nowMs = random.nextLong(1L << 42);
    PNCounter counter = PNCounter.empty().add(writer, 1 + random.nextInt(1_000)).state();
    if (random.nextBoolean()) {
      TimedChange<PNCounter> change = TimedChange.of(counter, TimedChange.Context.at(nowMs));
      change.expireAt(writer, nowMs + 1_000);
      counter = change.state();
    }
    long version = 1 + anySize(random) / 2;
    Published state = new Published(
        counter,
        random.nextBoolean(),
        version,
        random.nextBoolean() ? 0 : random.nextLong(version) + 1,
        random.nextBoolean() ? null : writer,
        random.nextLong());
    state = random.nextBoolean() ? state : state.asOf(nowMs + random.nextInt(2_000));
    Unsaved unsaved = random.nextInt(4) == 0 ? null : stored(state, random);
    ExpandedReplica replica =
        new ExpandedReplica(new CrdtKey(OBJECT, name(random), CrdtType.PNCOUNTER), unsaved, state);
    replica.number = anySize(random);
    return replica;
  }

  private static Unsaved stored(Published state, Random random) {
    Unsaved unsaved = new Unsaved(state);
    if (random.nextBoolean()) {
      unsaved.loaded(
          random.nextBoolean() ? state.version() : 0,
          random.nextBoolean() ? Math.max(0, state.nextMs()) : anySize(random),
          random.nextInt(3),
          random.nextBoolean() ? 0 : random.nextLong());
    }
    if (random.nextBoolean()) {
      long entry = 1 + anySize(random) / 2;
      unsaved.journaledState(entry);
      unsaved.journaledDelta(entry + random.nextInt(3), null);
    }
    return unsaved;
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

  private static List<Object> fields(ExpandedReplica replica) {
    Published state = replica.published;
    return Arrays.asList(
        replica.key,
        replica.number,
        state.state(),
        state.shown(),
        List.of(
            state.version(),
            state.joinedVersion(),
            state.quietAtMs(),
            state.nextMs(),
            state.weight()),
        List.of(state.restored(), state.isLive(), state.expires(), state.isEmptyWithDeadline()),
        state.replica(),
        replica.unsaved == null ? List.of() : fields(requireNonNull(replica.unsaved), state));
  }

  private static List<Object> fields(CheckpointState stored, Published state) {
    return List.of(
        stored.neededEntry(),
        stored.isDirty() ? stored.lastEntry() : 0,
        stored.exists() ? stored.dueMs() : Deadlines.NEVER,
        stored.exists(),
        stored.plainDigest(),
        stored.repairEpoch(),
        stored.isCurrent(state),
        stored.delta(PNCounter.empty()) == null);
  }
}
