package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static io.miso.node.storage.NodeOnStorage.counter;
import static io.miso.node.storage.NodeOnStorage.set;
import static io.miso.node.storage.RecordDamage.flipValue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class RepairCoreTest {
  private static final CrdtKey COUNTER = counter("counter");
  private static final CrdtKey EXPIRING = counter("expiring");
  private static final CrdtKey RECENT = counter("recent");
  private static final CrdtKey SET = set("set");
  private static final CrdtKey STOCK = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);
  private static final Keys KEYS = new Keys(0);

  private final MemoryDisk disk = new MemoryDisk();
  private final Map<CrdtKey, Crdt<?>> written;

  /** Writes records of every family. Only {@link #RECENT} is in the journal. */
  RepairCoreTest() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(COUNTER, 5);
    node.add(STOCK, 7);
    node.add(EXPIRING, 9);
    node.update(EXPIRING, new Update.Expire(86_400_000, true));
    node.addElements(SET, "element ", 400);
    node.idle();
    node.addElements(SET, "later ", 3);
    node.storage.commit();
    node.storage.drain(() -> true);
    node.add(RECENT, 3);
    node.storage.commit();
    written = disk.states();
  }

  @Test
  void damageToAnyOneRecord_isNeverReadAsAValueOrAsAbsent() throws IOException {
    List<Long> numbers = new ArrayList<>();
    disk.copied().mount().read((number, record) -> numbers.add(number));
    int named = 0;
    int unnamed = 0;
    for (long number : numbers) {
      MemoryDisk copy = disk.copied();
      Disk mounted = copy.mount();
      flipValue(mounted, number);

      NodeOnStorage node = new NodeOnStorage(mounted);

      Storage.Damage damage = node.storage.damage();
      named += damage.replicas();
      unnamed += damage.incomplete() ? 1 : 0;
      if (!damage.incomplete()) {
        assertIntactOrRefused(node);
      }
      assertThat(copy.notAsIndexed()).isEmpty();
      assertThat(new NodeOnStorage(copy.mount()).storage.damage()).isEqualTo(damage);
    }
    assertThat(named).as("four checkpoints and two parts").isEqualTo(6);
    assertThat(unnamed).as("one journal entry").isEqualTo(1);
  }

  @Test
  void damageToAnyRecordOfATombstone_neverMakesItAbsentOrLive() throws IOException {
    CrdtKey deleted = counter("deleted");
    NodeOnStorage first = new NodeOnStorage(disk.mount());
    first.addAndDelete(deleted);
    first.idle();
    first.storage.drain(() -> true);
    Crdt<?> tombstone = first.state(deleted);
    assertThat(tombstone.isEmpty()).isFalse();
    int live = first.stored().count(OBJECT);

    for (byte[] key : List.of(KEYS.tombstone(deleted), KEYS.object(OBJECT))) {
      MemoryDisk copy = disk.copied();
      Disk mounted = copy.mount();
      flipValue(mounted, numberOf(key));
      NodeOnStorage node = new NodeOnStorage(mounted);

      assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
      assertThat(node.state(deleted)).isEqualTo(tombstone);
      assertThat(node.stored().tombstones("f", null, 9))
          .extracting(each -> each.key())
          .containsExactly(deleted);
      assertThat(node.stored().count(OBJECT)).isEqualTo(live);
      assertThat(copy.notAsIndexed()).isEmpty();
    }

    Disk mounted = disk.mount();
    flipValue(mounted, numberOf(KEYS.state(deleted)));
    NodeOnStorage node = new NodeOnStorage(mounted);

    assertThat(node.storage.damage()).isEqualTo(new Storage.Damage(1, List.of(deleted), false));
    assertThat(node.stored().tombstones("f", null, 9)).isEmpty();
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void lossOfBothRecordsOfATombstone_isAnUnnamedLoss() throws IOException {
    CrdtKey deleted = counter("deleted");
    NodeOnStorage first = new NodeOnStorage(disk.mount());
    first.addAndDelete(deleted);
    first.idle();
    first.storage.drain(() -> true);
    Disk mounted = disk.mount();
    flipValue(mounted, numberOf(KEYS.state(deleted)));
    flipValue(mounted, numberOf(KEYS.tombstone(deleted)));

    assertThat(new NodeOnStorage(mounted).storage.damage().incomplete()).isTrue();
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void damageToAnEvictedTombstoneOfARunningNode_keepsTheCountsRight() throws IOException {
    CrdtKey deleted = counter("deleted");
    Disk mounted = disk.mount();
    NodeOnStorage node = new NodeOnStorage(mounted);
    node.addAndDelete(deleted);
    node.idle();
    node.storage.drain(() -> true);
    int replicas = node.objects.table().count("f");
    int crdts = node.objects.table().scans().count(OBJECT);
    flipValue(mounted, numberOf(KEYS.state(deleted)));
    assertThatThrownBy(() -> node.stored().read(OBJECT, deleted.name()))
        .isInstanceOf(DamagedReplicaException.class);

    var unused = node.objects.way().deleteDamaged(OBJECT, deleted.name());
    node.idle();

    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(node.objects.table().count("f")).isEqualTo(replicas - 1);
    assertThat(node.objects.table().scans().count(OBJECT)).isEqualTo(crdts);
    assertThat(node.objects.table().countEvictedTombstones("f")).isZero();
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  private void assertIntactOrRefused(NodeOnStorage node) {
    written.forEach((key, state) -> {
      if (node.storage.damage().examples().contains(key)) {
        assertThatThrownBy(() -> node.stored().read(OBJECT, key.name()))
            .isInstanceOf(DamagedReplicaException.class);
      } else {
        assertThat(node.state(key)).isEqualTo(state);
      }
    });
  }

  @Test
  void damageThatARunningNodeMeets_affectsOnlyThatReplica() throws IOException {
    Disk mounted = disk.mount();
    NodeOnStorage node = new NodeOnStorage(mounted);
    Map<String, StoredReplicas.Totals> totals = node.stored().totals();
    flipValue(mounted, numberOf(KEYS.state(COUNTER)));

    assertThatThrownBy(() -> node.stored().read(OBJECT, COUNTER.name()))
        .isInstanceOf(DamagedReplicaException.class);

    assertThat(node.storage.damage()).isEqualTo(new Storage.Damage(1, List.of(COUNTER), false));
    assertIntactOrRefused(node);
    assertThat(node.stored().totals()).isEqualTo(totals);
    assertThat(node.stored().names(OBJECT, "", 10)).contains(COUNTER.name());

    assertThat(node.stored().damaged(null, 1)).containsExactly(COUNTER);
    assertThat(node.stored().damaged(COUNTER, 1)).isEmpty();

    node.stored().discard(COUNTER);
    node.storage.commit();
    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void damageToWhatARunningNodeHasInMemory_losesNothing() throws IOException {
    Disk mounted = disk.mount();
    NodeOnStorage node = new NodeOnStorage(mounted);
    node.addElements(SET, "last ", 1);
    node.storage.commit();
    flipValue(mounted, numberOf(Keys.entry(node.storage.journal().first())));
    flipValue(mounted, numberOf(KEYS.state(SET)));
    flipValue(mounted, numberOf(KEYS.state(STOCK)));

    node.idle();

    NodeOnStorage second = new NodeOnStorage(disk.mount());
    assertThat(second.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(((ORSet) second.state(SET)).size()).isEqualTo(404);
    assertThat(second.state(STOCK)).isEqualTo(written.get(STOCK));
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void unchangedReplica_isNotEvicted_untilItsDamagedCheckpointIsRewritten() throws IOException {
    Disk mounted = disk.mount();
    NodeOnStorage node = new NodeOnStorage(mounted);
    node.objects.read(COUNTER, outcome -> {});
    node.storage.commit();
    flipValue(mounted, numberOf(KEYS.state(COUNTER)));
    assertThatThrownBy(() -> node.stored().read(OBJECT, COUNTER.name()))
        .isInstanceOf(DamagedReplicaException.class);

    assertThat(node.stored().release(Objects.requireNonNull(node.objects.table().here(COUNTER))))
        .isFalse();
    node.idle();

    assertThat(node.isInMemory(COUNTER)).isFalse();
    assertThat(node.value(COUNTER)).isEqualTo(5);
  }

  @Test
  void lostJournalEntry_endsTheReplicaIdsAndSessions_butNotTheNodeId() throws IOException {
    Head head = Metadata.read(DiskStore.open(disk.mount())).head();
    Disk mounted = disk.mount();
    flipValue(mounted, numberOf(Keys.entry(head.firstEntry())));

    NodeOnStorage node = new NodeOnStorage(new Storage(mounted, true, TestNodes.id(9), 0));

    assertThat(node.storage.node().id()).isEqualTo(TestNodes.id(1));
    assertThat(node.storage.sessions().goOn(1, head.commit())).isFalse();
    assertThat(node.storage.node().births().next().birth())
        .isGreaterThan(head.births() + 1_000_000);
    assertThat(node.stored().read(OBJECT, COUNTER.name()))
        .singleElement()
        .satisfies(saved -> assertThat(saved.replica()).isNull());
  }

  @Test
  void afterUnnamedLoss_operationsNeedAPeer_untilAllHoldersHaveBeenInSync() throws IOException {
    Disk mounted = disk.mount();
    flipValue(
        mounted,
        numberOf(Keys.entry(Metadata.read(DiskStore.open(mounted)).head().firstEntry())));
    NodeOnStorage node = new NodeOnStorage(mounted);
    List<Outcome> outcomes = new ArrayList<>();

    node.objects.read(RECENT, outcomes::add);
    node.replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)));
    node.objects.read(COUNTER, outcomes::add);
    node.pass(10_000);

    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Refused.class, Outcome.Done.class);
    assertThat(node.storage.damage().incomplete()).isTrue();

    node.replication.holdersInSync = true;
    node.pass(10_000);
    assertThat(new NodeOnStorage(disk.mount()).storage.damage()).isEqualTo(Storage.Damage.NONE);
  }

  private long numberOf(byte[] key) throws IOException {
    return RecordDamage.numberOf(disk.copied().mount(), key);
  }
}
