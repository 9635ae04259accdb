package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large set loses pages. The node keeps running, and only that set is affected. */
final class LostPageCoreTest {
  private static final CrdtKey SET = NodeOnStorage.set("large");
  private static final CrdtKey OTHER = NodeOnStorage.counter("other");
  private static final String TEXT = "x".repeat(2_000);
  private static final Value FIRST = Value.of(0 + TEXT + 0);
  private static final int SIZE = 600;
  private static final Journal.Limits SHORT_JOURNAL = new Journal.Limits(5_000, 1_000);

  private final LimitedDisk disk = new LimitedDisk();

  /** The set as a peer has it. */
  private final ORSet written;

  LostPageCoreTest() throws IOException {
    NodeOnStorage node = disk.start();
    for (int i = 0; i < SIZE; i++) {
      node.addElements(SET, i + TEXT, 1);
    }
    node.add(OTHER, 1);
    node.storage.commit();
    written = (ORSet) ReplicaCodec.decodePart(ReplicaCodec.encodePart(node.state(SET)), SET.type());
    node.storage.drain(() -> true);
  }

  @Test
  void lostIndex_failsOneOperation_andIsRebuiltWhileTheNodeRuns() throws IOException {
    loseIndexes();
    NodeOnStorage node = disk.start();

    assertRefused(node, new Update.SetRemove(FIRST), "is repairing it");
    assertThat(apply(node, new Update.SetRemove(FIRST))).isInstanceOf(Outcome.Done.class);

    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(scanned(node)).hasSize(SIZE - 1);
    assertThat(scanned(disk.start())).hasSize(SIZE - 1).doesNotContain(FIRST);
    assertThat(disk.memory.notAsIndexed()).isEmpty();
  }

  @Test
  void lostIndexThatTheJournalNeeds_isRebuiltAfterAStartOnAFullDisk() throws IOException {
    NodeOnStorage before = disk.start();
    before.update(SET, new Update.SetRemove(FIRST));
    before.addElements(SET, "late", 2);
    before.storage.commit();
    loseIndexes();
    disk.leave(30_000);

    for (int start = 0; start < 2; start++) {
      NodeOnStorage node = disk.start();
      node.idle();
      assertThat(scanned(node)).hasSize(SIZE + 1).doesNotContain(FIRST);
      assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void indexThatFitsNowhere_waitsForSpaceOrADeletion(boolean deletes) throws IOException {
    NodeOnStorage before = disk.start();
    before.addElements(SET, "late", 2);
    before.storage.commit();
    loseIndexes();
    disk.leave(30_000);
    NodeOnStorage node = disk.start(SHORT_JOURNAL);
    node.add(OTHER, 1);
    node.pass(20_000);

    assertRefused(node, new Update.SetRemove(FIRST), "needs free disk space");
    assertThat(requireNonNull(node.objects.table().here(SET)).readable(() -> 0)).isEmpty();
    assertThat(node.storage.damage().examples()).containsExactly(SET);
    assertThat(node.value(OTHER)).isEqualTo(2);

    if (deletes) {
      var unused = node.objects.way().deleteDamaged(OBJECT, SET.name());
    } else {
      disk.leave(8 * LimitedDisk.RESERVE_BYTES);
    }
    node.pass(10_000);

    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(node.storage.isShorteningJournal()).isFalse();
    assertThat(scanned(disk.start()).size()).isEqualTo(deletes ? 0 : SIZE + 2);
  }

  @Test
  void postponedRepair_letsTheJournalBeShortened_andKeepsItsChanges() throws IOException {
    NodeOnStorage node = withPostponedRepair();
    for (int i = 0; i < 1_000; i++) {
      node.add(OTHER, 1);
      node.storage.commit();
    }

    assertThat(node.stored().lostPages().postponed()).containsExactly(SET);
    assertThat(node.storage.journal().first()).isGreaterThan(500);
    assertThat(node.storage.node().durability().unsaved()).isZero();

    disk.leave(8 * LimitedDisk.RESERVE_BYTES);
    NodeOnStorage restarted = disk.start();
    restarted.idle();
    assertThat(restarted.value(OTHER)).isEqualTo(1_001);
    assertThat(restarted.stored().lostPages().postponed()).isEmpty();
    assertThat(scanned(restarted)).hasSize(SIZE + 1).doesNotContain(FIRST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletion_coversTheChangesThatTheStartCouldNotApply(boolean losesDots) throws IOException {
    Crdt<?> ofPeer = journalChanges();
    lose(losesDots);
    disk.leave(30_000);
    NodeOnStorage node = disk.start(SHORT_JOURNAL);
    node.pass(5_000);

    var deleted = node.objects.way().deleteDamaged(OBJECT, SET.name());
    node.pass(5_000);

    assertThat(deleted).isCompletedWithValue(true);
    assertThat(node.replication.published.stream().reduce(ofPeer, Crdt::join).isLive())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replayOfAPrimarysRecord_waitsForTheRepair(boolean losesDots) throws IOException {
    lose(losesDots);
    NodeOnStorage node = disk.start();
    CompletableFuture<Boolean> isWhole = new CompletableFuture<>();

    node.objects
        .way()
        .replay(List.of(new Incoming(SET, written.remove(FIRST).delta(), false)), isWhole);
    node.pass(1_000);

    assertThat(isWhole).isCompletedWithValue(!losesDots);
    assertThat(scanned(node)).hasSize(losesDots ? 0 : SIZE - 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void earlierLifeWithLostPages_keepsWhatCanBeRead(boolean losesDots) throws IOException {
    var unused = journalChanges();
    lose(losesDots);
    InterruptedRejoin.leaveOn(disk.memory.mount(), TestNodes.id(2));

    assertThat(disk.start().storage.takeLeft().get(0).states())
        .filteredOn(each -> each.getKey().equals(SET))
        .singleElement()
        .satisfies(set ->
            assertThat(((ORSet) set.getValue()).elements()).hasSize(losesDots ? 2 : SIZE + 1));
  }

  @Test
  void temporaryReadError_doesNotDropASetOfAnEarlierLife() throws IOException {
    Disk raw = disk.memory.mount();
    byte[] page = StoredPageKeys.ofDots(DiskStore.open(raw), SET).get(0);
    InterruptedRejoin.leaveOn(raw, TestNodes.id(2));
    AtomicBoolean fails = new AtomicBoolean(true);
    Disk flaky = new ForwardingDisk(disk.memory.mount()) {
      @Override
      public byte @Nullable [] record(long number) throws IOException {
        byte[] record = super.record(number);
        if (fails.get() && record != null && Arrays.equals(new DiskEntry(record).key(), page)) {
          throw new IOException("try again");
        }
        return record;
      }
    };

    assertThatThrownBy(() -> new NodeOnStorage(flaky)).hasMessageContaining("try again");
    fails.set(false);

    assertThat(new NodeOnStorage(flaky).storage.takeLeft().get(0).states()).hasSize(2);
  }

  @Test
  void commitThatNeedsALostPage_endsThePrimarysTerm_andReachesNoFollower() throws IOException {
    lose(true);
    NodeOnStorage node = disk.start();
    FailoverRoles.Builder roles = FailoverRoles.newBuilder().setFunction("f");
    roles.getStandbyBuilder().setName("standby");
    OrderedCopy copy = node.objects
        .table()
        .ordered()
        .obtain(StoredCopy.newBuilder().setIsComplete(true).setRoles(roles).build());
    List<FeedItem> shipped = new ArrayList<>();
    AtomicBoolean isBroken = new AtomicBoolean();
    copy.startRecording(new OrderedCopy.Recording(1, shipped::add, () -> isBroken.set(true)));

    // As in a purge, no delta describes this change.
    Incoming replacement = new Incoming(SET, written.remove(FIRST).state(), true);
    node.objects.way().replay(List.of(replacement), new CompletableFuture<>());
    node.storage.commit();
    node.add(OTHER, 1);
    node.storage.commit();

    assertThat(isBroken).isTrue();
    assertThat(shipped).isEmpty();
    assertThat(copy.state().getIsComplete()).isFalse();
    assertThat(node.value(OTHER)).isEqualTo(2);
  }

  /** Leaves a removal and two additions in the journal, and returns the set as a peer then has it. */
  private Crdt<?> journalChanges() throws IOException {
    NodeOnStorage node = disk.start();
    node.update(SET, new Update.SetRemove(FIRST));
    node.addElements(SET, "late", 2);
    node.storage.commit();
    return ReplicaCodec.decodePart(ReplicaCodec.encodePart(node.state(SET)), SET.type());
  }

  private NodeOnStorage withPostponedRepair() throws IOException {
    var unused = journalChanges();
    loseIndexes();
    disk.leave(60_000);
    NodeOnStorage node = disk.start(SHORT_JOURNAL);
    node.pass(5_000);
    return node;
  }

  @Test
  void lostDots_markTheSetAsDamaged_andNothingReachesThePeers() throws IOException {
    NodeOnStorage node = withLostDots();
    node.add(OTHER, 1);
    node.idle();

    assertRefused(
        node, new Update.SetAdd(Value.of("new")), "when a peer that has the CRDT is reachable");
    assertThat(node.value(OTHER)).isEqualTo(2);
    assertThat(node.storage.damage()).isEqualTo(new Storage.Damage(1, List.of(SET), false));
    assertThat(node.replication.published).noneMatch(ORSet.class::isInstance);
    assertThat(Copies.in(node.objects.table()).snapshot(SET)).isNull();
    assertThat(disk.start().storage.damage()).isEqualTo(new Storage.Damage(1, List.of(SET), false));
    assertThat(disk.memory.notAsIndexed()).isEmpty();
  }

  @Test
  void lostDotsThatTheJournalNeeds_doNotFailTheStart() throws IOException {
    NodeOnStorage before = disk.start();
    before.update(SET, new Update.SetRemove(FIRST));
    before.storage.commit();
    lose(true);

    NodeOnStorage node = disk.start();
    node.idle();

    assertThat(node.storage.damage().examples()).containsExactly(SET);
    assertThat(node.storage.isShorteningJournal()).isFalse();
    assertThat(node.value(OTHER)).isOne();
  }

  @Test
  void peersFullState_replacesTheLostSet_underANewReplicaId() throws IOException {
    NodeOnStorage node = withLostDots();
    node.objects.way().join(List.of(new Incoming(SET, written, false)), () -> {});
    assertRefused(node, new Update.SetAdd(Value.of("early")), "is damaged");

    node.objects.way().join(List.of(new Incoming(SET, written, true)), () -> {});
    node.addElements(SET, "late", 1);
    node.storage.commit();

    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(node.state(SET).replicas()).hasSize(2);
    assertThat(scanned(disk.start())).hasSize(SIZE + 1).containsAll(written.elements());
    assertThat(disk.memory.notAsIndexed()).isEmpty();
  }

  @Test
  void deletionOfTheLostSet_reachesThePeers() throws IOException {
    NodeOnStorage node = withLostDots();

    var deleted = node.objects.way().deleteDamaged(OBJECT, SET.name());
    node.pass(5_000);

    assertThat(deleted).isCompletedWithValue(true);
    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(node.replication.published.stream().reduce(written, Crdt::join).isLive())
        .isFalse();
    assertThat(apply(node, new Update.SetAdd(FIRST))).isInstanceOf(Outcome.Done.class);
    assertThat(scanned(disk.start())).containsExactly(FIRST);
  }

  @Test
  void readerOfAnEvictedSet_startsTheRepair() throws IOException {
    loseIndexes();
    NodeOnStorage node = disk.start();

    assertThatThrownBy(() -> scanned(node)).isInstanceOf(DamagedReplicaException.class);
    node.idle();

    assertThat(node.isInMemory(SET)).isFalse();
    assertThat(scanned(node)).isEqualTo(Set.copyOf(written.elements()));
  }

  @Test
  void corruptRecord_isSalvaged_andItsIndexRebuilt() throws IOException {
    Disk mounted = disk.memory.mount();
    NodeOnStorage node = new NodeOnStorage(mounted);
    List<byte[]> indexes = StoredPageKeys.ofIndexes(node.storage.store(), SET);
    mounted.read((number, record) -> {
      if (Arrays.equals(new DiskEntry(record).key(), indexes.get(indexes.size() - 1))) {
        byte[] flipped = record.clone();
        flipped[flipped.length - 1] ^= 1;
        mounted.commit(Map.of(number, flipped), List.of());
      }
    });

    assertThatThrownBy(() -> scanned(node)).isInstanceOf(DamagedReplicaException.class);
    node.pass(10_000);

    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(scanned(node)).isEqualTo(Set.copyOf(written.elements()));
  }

  @Test
  void expiryAndPurgeOfASetWithLostPages_doNotStopTheLoop() throws IOException {
    NodeOnStorage before = disk.start();
    before.update(SET, new Update.Expire(60_000, true));
    before.storage.commit();
    before.storage.drain(() -> true);
    loseIndexes();
    lose(true);

    NodeOnStorage node = disk.start();
    node.idle();
    node.skip(Deadlines.RETENTION_MS);
    node.idle();

    assertThat(node.value(OTHER)).isOne();
    assertThat(node.replication.published).isEmpty();
  }

  private NodeOnStorage withLostDots() throws IOException {
    lose(true);
    NodeOnStorage node = disk.start();
    assertRefused(node, new Update.SetRemove(FIRST), "is missing");
    return node;
  }

  private void loseIndexes() throws IOException {
    lose(false);
  }

  private void lose(boolean dots) throws IOException {
    KeyValueStore store = DiskStore.open(disk.memory.mount());
    Batch batch = new Batch();
    (dots ? StoredPageKeys.ofDots(store, SET) : StoredPageKeys.ofIndexes(store, SET))
        .forEach(batch::delete);
    store.write(batch);
  }

  private static Outcome apply(NodeOnStorage node, Update update) throws IOException {
    List<Outcome> outcomes = new ArrayList<>();
    node.objects.update(SET, update, outcomes::add);
    node.storage.commit();
    assertThat(outcomes).hasSize(1);
    return outcomes.get(0);
  }

  private static void assertRefused(NodeOnStorage node, Update update, String text)
      throws IOException {
    assertThat(apply(node, update)).isInstanceOfSatisfying(Outcome.Refused.class, refused -> {
      assertThat(refused.reason()).isEqualTo(Outcome.Reason.UNAVAILABLE);
      assertThat(refused.message()).contains("'large'", text);
    });
  }

  /** Reads through the indexes. */
  private static Set<Value> scanned(NodeOnStorage node) {
    return Set.copyOf(((ORSet) node.state(SET)).scan(0, 2 * SIZE).elements());
  }
}
