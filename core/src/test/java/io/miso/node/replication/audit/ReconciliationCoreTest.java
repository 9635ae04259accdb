package io.miso.node.replication.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.MVRegister;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.DigestList;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.SeededCases;
import io.miso.node.TestNodes;
import io.miso.node.engine.Engine;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.FilledTable;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReconciliationCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);

  /** A node's counters, and what the comparison asks it to send. */
  private static final class Side implements Reconciliation.View {
    private final Map<CrdtKey, Long> values;
    private final Set<CrdtKey> changing = new HashSet<>();
    private final Set<CrdtKey> repaired = new HashSet<>();
    private final Reconciliation reconciliation = new Reconciliation(this);
    private final DigestTable table;

    private Side(Map<CrdtKey, Long> values, boolean isEvicted) {
      this(values, isEvicted ? evicted(values) : inMemory(values));
    }

    private Side(Map<CrdtKey, Long> values, CrdtTable replicas) {
      this.values = values;
      this.table = new DigestTable(replicas, List.of("f"), Prefixes.ALL);
    }

    @Override
    public boolean isChanging(DigestTable.Entry replica) {
      return changing.contains(replica.key());
    }

    @Override
    public boolean mayHaveExpired(DigestTable.Entry replica) {
      return false;
    }

    @Override
    public long timeMs() {
      return 0;
    }

    @Override
    public void repair(DigestTable.Entry replica, Reconciliation.Difference difference) {
      repaired.add(replica.key());
    }

    private Optional<Digests> take(Digests frame) {
      return reconciliation.take(frame, table);
    }

    private List<CrdtKey> differingFrom(Side other) {
      return values.keySet().stream()
          .filter(key -> !Objects.equals(values.get(key), other.values.get(key)))
          .toList();
    }
  }

  @Test
  void equalReplicas_costAFewBytes_inMemoryOrEvicted() {
    Side one = new Side(counters(500), false);
    Side other = new Side(counters(500), true);

    assertThat(round(one, other)).isLessThan(100);
    assertThat(one.repaired).isEmpty();
    assertThat(other.repaired).isEmpty();
  }

  @Test
  void oneDifferenceInTenThousand_isFoundWithFewKilobytes() {
    Map<CrdtKey, Long> changed = counters(10_000);
    changed.put(key(77), 2L);
    Side one = new Side(counters(10_000), false);
    Side other = new Side(changed, false);

    assertThat(round(one, other)).isLessThan(4_000);
    assertThat(one.repaired).containsExactly(key(77));
    assertThat(other.repaired).containsExactly(key(77));
  }

  @Test
  void olderPeer_getsNoContents_andDifferencesAreRepairedAtOnce() {
    Side older = new Side(Map.of(key(0), 1L), false);
    Side newer = new Side(Map.of(key(0), 2L), false);
    Digests.Builder list = older.take(Reconciliation.start(newer.table)).orElseThrow().toBuilder();
    list.getRangesBuilder(0).getAllBuilder().clearAcceptsContents();

    Digests answer = newer.take(list.build()).orElseThrow();

    assertThat(answer.getRangesList()).singleElement().matches(DigestRange::hasDiffering);
    assertThat(newer.repaired).containsExactly(key(0));
    assertThat(older.take(answer)).isEmpty();
    assertThat(older.repaired).containsExactly(key(0));
  }

  @Test
  void differencesBeyondTheBudgetForStates_areRepairedInTheSameRound() {
    Side one = withLargeRegisters("a");
    Side other = withLargeRegisters("b");

    round(one, other);

    assertThat(one.repaired).hasSize(30).isEqualTo(other.repaired);
    assertThat(one.reconciliation.isCut() || other.reconciliation.isCut()).isFalse();
  }

  /** Together they cost more than twice the budget. */
  private static Side withLargeRegisters(String text) {
    MVRegister state =
        MVRegister.empty().assign(REPLICA, Value.of(text.repeat(1 << 20))).state();
    FilledTable filled = new FilledTable();
    for (int i = 0; i < 30; i++) {
      CrdtKey key = new CrdtKey(new ObjectKey("f", "o"), "n" + i, CrdtType.MV_REGISTER);
      filled.put(
          FilledTable.replica(key, Durability.NONE, Published.of(state, true, 1, 1, null, 0)));
    }
    return new Side(Map.of(), filled.table());
  }

  @Test
  void peerThatHasNothing_getsAll_afterOneFrame() {
    Side full = new Side(counters(300), false);

    assertThat(full.take(Reconciliation.start(new Side(Map.of(), false).table))).isEmpty();
    assertThat(full.repaired).hasSize(300);
  }

  @Test
  void whateverEachSideHas_bothFindExactlyWhatDiffers() {
    SeededCases.forAll(getClass(), "whateverEachSideHas_bothFindExactlyWhatDiffers", random -> {
      int count = random.nextInt(1 << random.nextInt(11));
      Side one = randomSide(count, random);
      Side other = randomSide(count, random);

      round(one, other);

      assertThat(one.repaired).isEqualTo(new HashSet<>(one.differingFrom(other)));
      assertThat(other.repaired).isEqualTo(new HashSet<>(other.differingFrom(one)));
    });
  }

  @Test
  void lostRepeatedAndReorderedFrames_doNoHarm_andALaterRoundFindsTheRest() {
    SeededCases.forAll(
        getClass(),
        "lostRepeatedAndReorderedFrames_doNoHarm_andALaterRoundFindsTheRest",
        random -> {
          Side one = randomSide(200, random);
          Side other = randomSide(200, random);
          List<Map.Entry<Side, Digests>> frames =
              new ArrayList<>(List.of(Map.entry(other, Reconciliation.start(one.table))));
          for (int i = 0; i < 12; i++) {
            Map.Entry<Side, Digests> any = frames.get(random.nextInt(frames.size()));
            any.getKey()
                .take(any.getValue())
                .ifPresent(answer ->
                    frames.add(Map.entry(any.getKey().equals(one) ? other : one, answer)));
          }

          round(one, other);

          assertThat(one.repaired).isEqualTo(new HashSet<>(one.differingFrom(other)));
          assertThat(other.repaired).isEqualTo(new HashSet<>(other.differingFrom(one)));
        });
  }

  @Test
  void moreDifferencesThanAFrameMayList_areAllFoundInLaterRounds() {
    Map<CrdtKey, Long> changed = counters(12_000);
    changed.replaceAll((key, value) -> 2L);
    Side one = new Side(counters(12_000), false);
    Side other = new Side(changed, false);
    round(one, other);
    assertThat(one.repaired.size()).isLessThan(12_000);

    for (int i = 0; i < 20; i++) {
      round(one, other);
    }

    assertThat(one.repaired.size()).isEqualTo(12_000);
    assertThat(other.repaired.size()).isEqualTo(12_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeOnItsWay_isRepairedByNeitherSide_untilItShouldHaveArrived(boolean writerStarts) {
    Side writer = new Side(Map.of(key(0), 2L, key(1), 1L), false);
    Side other = new Side(counters(1), false);
    writer.changing.addAll(writer.values.keySet());

    round(writerStarts ? writer : other, writerStarts ? other : writer);
    assertThat(writer.repaired).isEmpty();
    assertThat(other.repaired).isEmpty();

    writer.changing.clear();
    round(writer, other);
    assertThat(writer.repaired).containsExactlyInAnyOrder(key(0), key(1));
  }

  @Test
  void frameOfNonsense_isAnsweredWithLittle() {
    Side side = new Side(counters(300), true);
    Digests nonsense = Digests.newBuilder()
        .addRanges(DigestRange.newBuilder()
            .setFirst(-1)
            .setLast(5)
            .setFingerprint(Fingerprint.newBuilder().setCount(999)))
        .addRanges(DigestRange.newBuilder()
            .setFirst(9)
            .setLast(5)
            .setAll(DigestList.newBuilder().addHashes(1).addBusy(7)))
        .addRanges(DigestRange.newBuilder()
            .setDiffering(DigestList.newBuilder().addHashes(1).addDigests(1).addDigests(2)))
        .addRanges(DigestRange.newBuilder()
            .setContents(DigestList.newBuilder().addHashes(KeyHash.of(key(0))).addDigests(1)))
        .addRanges(DigestRange.getDefaultInstance())
        .build();

    assertThat(side.take(nonsense).map(Digests::getSerializedSize).orElse(0)).isLessThan(100);
    assertThat(side.repaired).isEmpty();
  }

  @Test
  void table_givesTheSameAnswers_forEvictedReplicas() {
    DigestTable inMemory = new Side(counters(300), false).table;
    DigestTable evicted = new Side(counters(300), true).table;
    SeededCases.forAll(getClass(), "table_givesTheSameAnswers_forEvictedReplicas", random -> {
      long first = KeyHash.of(key(random.nextInt(300))) + random.nextInt(2);
      long last = KeyHash.of(key(random.nextInt(300))) - random.nextInt(2);
      List<Long> expected = counters(300).keySet().stream()
          .map(KeyHash::of)
          .filter(hash ->
              Long.compareUnsigned(first, hash) <= 0 && Long.compareUnsigned(hash, last) <= 0)
          .sorted(Long::compareUnsigned)
          .toList();

      assertThat(evicted.fingerprint(first, last)).isEqualTo(inMemory.fingerprint(first, last));
      for (DigestTable table : List.of(inMemory, evicted)) {
        assertThat(table.fingerprint(first, last).getCount()).isEqualTo(expected.size());
        assertThat(table.within(first, last, 999))
            .extracting(DigestTable.Entry::hash)
            .isEqualTo(expected);
      }
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void table_leavesOutTombstones_andObjectsWithOtherPrefixes(boolean isEvicted) {
    Map<CrdtKey, Long> values = Map.of(key(0), 1L, key(1), 1L, key(3), 0L);

    DigestTable table = new DigestTable(
        isEvicted ? evicted(values) : inMemory(values), List.of("f"), Prefixes.of("o0"));

    assertThat(table.within(0, -1, 9)).extracting(DigestTable.Entry::key).containsExactly(key(0));
    assertThat(table.fingerprint(0, -1).getCount()).isEqualTo(1);
  }

  /** Returns the bytes of all frames. */
  private static long round(Side starting, Side other) {
    long bytes = 0;
    Optional<Digests> frame = Optional.of(Reconciliation.start(starting.table));
    for (int i = 0; frame.isPresent(); i++) {
      assertThat(i).as("frames").isLessThan(20);
      bytes += frame.get().getSerializedSize();
      frame = (i % 2 == 0 ? other : starting).take(frame.get());
    }
    return bytes;
  }

  private static Side randomSide(int count, Random random) {
    Map<CrdtKey, Long> values = new HashMap<>();
    int rarity = 1 << random.nextInt(8);
    for (int i = 0; i < count; i++) {
      if (random.nextInt(rarity) > 0) {
        values.put(key(i), random.nextInt(rarity) == 0 ? 2L : 1L);
      }
    }
    return new Side(values, random.nextInt(4) == 0);
  }

  private static Map<CrdtKey, Long> counters(int count) {
    Map<CrdtKey, Long> values = new HashMap<>();
    IntStream.range(0, count).forEach(i -> values.put(key(i), 1L));
    return values;
  }

  private static CrdtKey key(int number) {
    return new CrdtKey(new ObjectKey("f", "o" + number % 3), "n" + number, CrdtType.PNCOUNTER);
  }

  /** A value of 0 stands for a tombstone. */
  private static PNCounter state(long value) {
    return value == 0
        ? state(1).delete().state()
        : PNCounter.empty().add(REPLICA, value).state();
  }

  private static CrdtTable inMemory(Map<CrdtKey, Long> values) {
    FilledTable filled = new FilledTable();
    values.forEach((key, value) -> filled.put(FilledTable.replica(
        key, Durability.NONE, Published.of(state(value), true, 1, 1, null, 0))));
    return filled.table();
  }

  private static CrdtTable evicted(Map<CrdtKey, Long> values) {
    try {
      MemoryDisk disk = new MemoryDisk();
      Storage storage = new Storage(disk.mount(), false, TestNodes.id(1), 0);
      Engine engine = start(storage);
      values.forEach(
          (key, value) -> engine.join(List.of(new Intake.Incoming(key, state(value))), () -> {}));
      storage.commit();
      CrdtTable table =
          start(new Storage(disk.mount(), false, TestNodes.id(1), 0)).table();
      assertThat(table.countHere("f")).isZero();
      assertThat(table.count("f")).isEqualTo(values.size());
      return table;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Engine start(Storage storage) {
    SimulatedObjects objects = new SimulatedObjects(
        TestNodes.settings(""),
        storage.node().births(),
        () -> 1_000,
        new FunctionUses(() -> 1_000, 9),
        new RecordedReplication(true),
        storage.node().durability(),
        (delayMs, action) -> {},
        EngineScope.Observer.NOBODY);
    objects.load(storage.node().copies().take());
    return objects.way();
  }
}
