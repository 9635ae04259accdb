package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.state.Inventory;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tombstones that an offline peer lacks. */
final class EvictedTombstonesCoreTest {
  private static final CrdtKey DELETED = counter("deleted");
  private static final CrdtKey LIVE = counter("live");

  private final MemoryDisk disk = new MemoryDisk();
  private TestEngine node;

  EvictedTombstonesCoreTest() throws IOException {
    node = start(TimedObjects.START_MS);
  }

  @Test
  void tombstone_isEvictedAfterOneRetention() throws IOException {
    delete(DELETED);
    pass(50);
    assertThat(node.engine.lifeCycle(DELETED)).isEqualTo(LifeCycle.TOMBSTONE);

    pass(40);

    assertIsEvicted(DELETED);
  }

  @Test
  void tombstone_isEvictedSooner_ifTheHeapIsTight() throws IOException {
    delete(DELETED);
    node.time.heap.tighten(true);

    pass(20);

    assertIsEvicted(DELETED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictedTombstone_isNeitherListedNorCounted(boolean restarts) throws IOException {
    node.increment(LIVE);
    delete(DELETED);
    delete(new CrdtKey(new ObjectKey("f", "empty"), "a", CrdtType.PNCOUNTER));
    evictAll(restarts);

    CrdtTable table = node.objects.table();
    Map<CrdtType, Integer> types = new HashMap<>();
    table.countEvicted("f", types);
    assertThat(types).isEqualTo(Map.of(CrdtType.PNCOUNTER, 1));
    assertThat(table.countEvictedTombstones("f")).isEqualTo(2);
    assertThat(table.hasContent(DELETED)).isFalse();
    assertThat(table.countObjects("f")).isOne();
    assertThat(new Inventory(() -> table).objects("f")).isEqualTo(Map.of(OBJECT.objectId(), 1));
    assertThat(table.scans().objectPage("f", "", "", 9).objectIds())
        .containsExactly(OBJECT.objectId());
    assertThat(done(node.engine.list(OBJECT))).containsExactly(LIVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void staleState_loadsTheTombstone_andStaysDeleted(boolean restarts) throws IOException {
    delete(DELETED);
    evictAll(restarts);

    node.join(DELETED, 5);

    assertThat(node.engine.lifeCycle(DELETED)).isEqualTo(LifeCycle.TOMBSTONE);
    assertThat(node.value(DELETED)).isZero();
    assertThat(node.objects.table().countEvictedTombstones("f")).isZero();
    assertThat(node.objects.table().count("f")).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void write_continuesFromTheTombstone(boolean restarts) throws IOException {
    delete(DELETED);
    evictAll(restarts);

    node.increment(DELETED);
    node.join(DELETED, 5);

    assertThat(node.value(DELETED)).isOne();
    assertThat(node.objects.table().countObjects("f")).isOne();
    evictAll(restarts);
    assertThat(node.objects.table().countEvictedTombstones("f")).isZero();
    assertThat(node.value(DELETED)).isOne();
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void writeOfAnotherType_keepsTheTombstone() throws IOException {
    CrdtKey successor = new CrdtKey(OBJECT, DELETED.name(), CrdtType.OR_SET);
    delete(DELETED);
    evictAll(false);

    node.apply(successor, new Update.SetAdd(Value.of("a")));
    pass(90);
    node = start(node.time.nowMs);
    node.join(DELETED, 5);

    assertThat(node.objects.table().hasContent(DELETED)).isFalse();
    assertThat(done(node.engine.list(OBJECT))).containsExactly(successor);
    assertThat(node.objects.table().count("f")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictedTombstones_leaveTheDisk_asTheHorizonPassesThem(boolean restarts) throws IOException {
    CrdtKey later = counter("later");
    delete(DELETED);
    long first = node.replica(DELETED).number();
    delete(later);
    evictAll(restarts);

    setHorizon(first - 1);
    pass(60);
    assertThat(disk.states()).containsOnlyKeys(DELETED, later);
    setHorizon(first);
    pass(20);
    assertThat(disk.states()).containsOnlyKeys(later);
    assertIsEvicted(later);
    setHorizon(Long.MAX_VALUE);
    pass(20);

    assertThat(disk.states()).isEmpty();
    assertThat(disk.notAsIndexed()).isEmpty();
    assertThat(node.objects.table().has("f")).isFalse();
    assertThat(node.replication.released).containsExactly("f");
  }

  @Test
  void severalPagesOfTombstones_areAllDropped() throws IOException {
    for (int i = 0; i < 2_100; i++) {
      node.join(counter("n" + i), 5);
      node.apply(counter("n" + i), new Update.Delete());
    }
    evictAll(false);
    assertThat(node.objects.table().countEvictedTombstones("f")).isEqualTo(2_100);

    setHorizon(Long.MAX_VALUE);
    pass(10);

    assertThat(disk.states()).isEmpty();
  }

  @Test
  void expiredValue_isEvictedAsATombstone_andAStaleStateDoesNotReviveIt() throws IOException {
    node.join(DELETED, 5);
    node.apply(DELETED, new Update.Expire(5_000, true));
    pass(10);
    evictAll(true);
    assertIsEvicted(DELETED);

    node.join(DELETED, 5);

    assertThat(node.value(DELETED)).isZero();
    assertThat(node.objects.table().countObjects("f")).isZero();
  }

  private void assertIsEvicted(CrdtKey key) {
    assertThat(node.engine.lifeCycle(key)).isEqualTo(LifeCycle.EVICTED);
    assertThat(node.objects.table().countEvictedTombstones("f")).isOne();
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  private void delete(CrdtKey key) throws IOException {
    node.join(key, 5);
    node.apply(key, new Update.Delete());
    node.commit();
  }

  private void evictAll(boolean restarts) throws IOException {
    pass(90);
    if (restarts) {
      node = start(node.time.nowMs);
    }
    assertThat(node.objects.table().countHere("f")).isZero();
  }

  private void pass(int seconds) throws IOException {
    for (int i = 0; i < seconds; i++) {
      node.time.passes(1_000);
      node.commit();
    }
  }

  private void setHorizon(long number) {
    node.replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)), number);
  }

  private TestEngine start(long nowMs) throws IOException {
    TestEngine started =
        new TestEngine("", TestEngine.storage(disk.mount(), false), stored -> stored, nowMs);
    started.replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)));
    return started;
  }
}
