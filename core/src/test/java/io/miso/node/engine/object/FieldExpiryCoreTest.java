package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.operation.WatchedNames;
import io.miso.node.state.Inventory;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The expiry of map fields, on two nodes that exchange changes when the test says so. */
final class FieldExpiryCoreTest {
  private static final CrdtKey MAP = new CrdtKey(ObjectKey.defaultOf("f"), "map", CrdtType.OR_MAP);
  private static final long MINUTE = 60_000;

  private final Node here = new Node(1);
  private final Node there = new Node(2);

  @Test
  void fieldWithATtl_expires_andLeavesNothing() {
    here.update("stays", new Update.CounterAdd(1));
    here.update("milk", addWithTtl(5, MINUTE));
    passes(MINUTE - 1);
    assertThat(here.value("milk")).isEqualTo(5);
    passes(1);
    assertThat(here.value("milk")).isZero();
    assertThat(here.map().keys()).containsExactly(Value.of("stays"));
    passes(Deadlines.RETENTION_MS + MINUTE);
    assertThat(here.kept().expiringFields()).isEmpty();
    assertThat(here.kept().expires()).isFalse();
  }

  @Test
  void fieldThatExpiredBeforeItsMapWasEvicted_staysHidden() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    here.objects = here.time.start("", storage.node().durability());
    here.objects.update(MAP, in("stays", new Update.CounterAdd(1)), answered -> {});
    here.objects.update(MAP, in("milk", addWithTtl(5, 1_000)), answered -> {});
    for (int seconds = 0; seconds < 120; seconds++) {
      storage.commit();
      passes(1_000);
    }
    CrdtTable table = here.objects.table();
    assertThat(table.here(MAP)).isNull();

    Crdt<?> looked =
        new Inventory(() -> table, () -> here.time.nowMs).state(MAP).orElseThrow();
    var unused = here.objects
        .way()
        .watch(MAP.object(), new WatchedNames.One(MAP.name(), MAP.type()), () -> {});
    Crdt<?> watched = requireNonNull(table.here(MAP)).visible();

    assertThat(((ORMap) looked).keys()).containsExactly(Value.of("stays"));
    assertThat(((ORMap) watched).keys()).containsExactly(Value.of("stays"));
  }

  @Test
  void deadline_isSetReadRenewedAndRemoved() {
    here.update("milk", new Update.Expire(MINUTE, true));
    assertThat(here.map().fieldCount()).as("nothing is there").isZero();
    here.update("milk", new Update.CounterAdd(5));
    assertThat(here.deadline("milk")).isEqualTo(Deadlines.NEVER);
    here.update("milk", new Update.Expire(MINUTE, true));
    assertThat(here.deadline("milk")).isEqualTo(here.time.nowMs + MINUTE);
    passes(MINUTE - 1);
    here.update("milk", new Update.Expire(MINUTE, true));
    passes(MINUTE - 1);
    assertThat(here.value("milk")).isEqualTo(5);
    here.update("milk", new Update.Expire(Deadlines.NEVER, false));
    passes(10 * MINUTE);
    assertThat(here.value("milk")).isEqualTo(5);
    here.update("milk", new Update.Expire(here.time.nowMs + 5, false));
    passes(5);
    here.update("milk", new Update.Expire(MINUTE, true));
    assertThat(here.value("milk")).as("expired data is not renewed").isZero();
  }

  @Test
  void writeOnAnotherNode_expiresWithTheField() {
    here.update("milk", addWithTtl(5, MINUTE));
    exchange();
    there.update("milk", new Update.CounterAdd(2));
    exchange();
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(7L, 7L);
    passes(MINUTE);
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(0L, 0L);
    there.update("milk", new Update.CounterAdd(3));
    exchange();
    passes(10 * MINUTE);
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(3L, 3L);
  }

  /** Both nodes had the field without a deadline. */
  @Test
  void writeConcurrentWithTheFirstDeadline_countsOnce_andExpires() {
    here.update("milk", new Update.CounterAdd(5));
    exchange();
    there.update("milk", new Update.CounterAdd(1));
    exchange();
    here.update("milk", new Update.Expire(MINUTE, true));
    there.update("milk", new Update.CounterAdd(2));
    exchange();
    exchange();
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(8L, 8L);
    assertThat(here.kept()).isEqualTo(there.kept());
    passes(MINUTE);
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(0L, 0L);
  }

  @Test
  void renewalDuringAPartition_wins_longAfterTheFieldWasPurged() {
    here.update("stays", new Update.CounterAdd(1));
    here.update("milk", addWithTtl(5, MINUTE));
    exchange();
    there.update("milk", new Update.Expire(10 * Deadlines.RETENTION_MS, true));
    passes(3 * Deadlines.RETENTION_MS);
    assertThat(here.kept().expiringFields()).isEmpty();
    here.update("milk", new Update.CounterAdd(2));
    meet();
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(7L, 7L);
    here.update("milk", new Update.CounterAdd(1));
    there.update("milk", new Update.CounterAdd(1));
    meet();
    assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(9L, 9L);
    assertThat(here.kept()).isEqualTo(there.kept());
    passes(10 * Deadlines.RETENTION_MS);
    assertThat(List.of(here.value("milk"), there.value("milk")))
        .as("the renewed deadline applies to all writes before it")
        .containsExactly(0L, 0L);
  }

  @Test
  void reusedField_countsEachWindowOnce_andDoesNotGrow() {
    for (int i = 0; i < 20; i++) {
      here.update("milk", addWithTtl(1, MINUTE / 2));
      there.update("milk", addWithTtl(1, MINUTE / 2));
      exchange();
      assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(2L, 2L);
      passes(MINUTE);
    }
    assertThat(here.kept().weight()).isLessThan(1_000);
    passes(2 * Deadlines.RETENTION_MS);
    assertThat(here.kept().weight()).isLessThan(200);
  }

  @Test
  void reusedFieldThatGetsItsTtlAfterTheWrite_isPurgedOnceThePeersAreInSync() {
    for (int i = 0; i < 20; i++) {
      here.update("milk", new Update.CounterAdd(1));
      exchange();
      there.update("milk", new Update.Expire(MINUTE / 2, true));
      exchange();
      here.update("milk", new Update.CounterAdd(1));
      exchange();
      assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(2L, 2L);
      passes(MINUTE);
      assertThat(List.of(here.value("milk"), there.value("milk"))).containsExactly(0L, 0L);
    }
    here.update("stays", new Update.CounterAdd(1));
    passes(2 * Deadlines.RETENTION_MS);
    assertThat(here.kept().expiringFields()).as("a peer may still renew it").isNotEmpty();
    here.replication.holdersInSync = true;
    passes(11 * MINUTE);
    assertThat(here.kept().expiringFields()).isEmpty();
  }

  @Test
  void evictedMap_isPurgedToo() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    here.objects = here.time.start("", storage.node().durability());
    here.objects.update(MAP, in("stays", new Update.CounterAdd(1)), answered -> {});
    here.objects.update(MAP, in("milk", addWithTtl(5, 30 * MINUTE)), answered -> {});
    for (int minutes = 0; minutes < 100; minutes++) {
      here.time.passes(MINUTE);
      storage.commit();
    }
    assertThat(here.kept().expiringFields()).isEmpty();
    assertThat(here.kept().keys()).containsExactly(Value.of("stays"));
  }

  @Test
  void deadlineInANestedMap_isRefused() {
    Update inner = new Update.MapUpdate(
        new Field(Value.of("cart"), CrdtType.OR_MAP), in("milk", addWithTtl(1, MINUTE)));
    List<Outcome> answers = new ArrayList<>();
    here.objects.update(MAP, inner, answers::add);
    assertThat(answers).singleElement().isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void expiredFields_doNotCountTowardsTheLimit() {
    here.objects = here.time.start("limits.fields-per-map = 2", Durability.NONE);
    here.update("milk", addWithTtl(1, MINUTE));
    here.update("tea", new Update.CounterAdd(1));
    here.update("tea", new Update.Expire(MINUTE, true));
    assertThat(here.update("rice", new Update.CounterAdd(1))).isInstanceOf(Outcome.Refused.class);

    passes(MINUTE);

    assertThat(here.update("rice", new Update.CounterAdd(1))).isInstanceOf(Outcome.Done.class);
    assertThat(here.update("salt", new Update.CounterAdd(1))).isInstanceOf(Outcome.Done.class);
    assertThat(here.update("milk", new Update.CounterAdd(1))).isInstanceOf(Outcome.Refused.class);
  }

  private void passes(long ms) {
    here.time.passes(ms);
    there.time.passes(ms);
  }

  /** Exchanges the deltas since the last call. */
  private void exchange() {
    passes(1_000);
    List<Crdt<?>> fromHere = here.takeDeltas();
    there.takeDeltas().forEach(here::join);
    fromHere.forEach(there::join);
    passes(1_000);
  }

  /** Exchanges whole states, as after a partition. */
  private void meet() {
    Crdt<?> state = here.kept();
    here.join(there.kept());
    there.join(state);
    exchange();
  }

  private static Field field(String key) {
    return new Field(Value.of(key), CrdtType.PNCOUNTER);
  }

  private static Update in(String key, Update update) {
    return new Update.MapUpdate(field(key), update);
  }

  private static Update addWithTtl(long amount, long ms) {
    return new Update.Lasting(new Update.CounterAdd(amount), new Update.Expire(ms, true));
  }

  private static final class Node {
    private final RecordedReplication replication = new RecordedReplication(true);
    private final TimedObjects time = new TimedObjects(replication);
    private SimulatedObjects objects;

    private Node(int id) {
      time.node = TestNodes.id(id);
      objects = time.start("", Durability.NONE);
      replication.holders = new Holders(true, List.of(TestNodes.id(3)), List.of(TestNodes.id(3)));
    }

    private Outcome update(String key, Update update) {
      List<Outcome> answers = new ArrayList<>();
      objects.update(MAP, in(key, update), answers::add);
      return answers.get(0);
    }

    private ORMap map() {
      List<Outcome> answers = new ArrayList<>();
      objects.read(MAP, answers::add);
      return (ORMap) ((Outcome.Done) answers.get(0)).state();
    }

    private long value(String key) {
      return map().get(Value.of(key), PNCounter.empty()).value();
    }

    private long deadline(String key) {
      return map().endMs(field(key));
    }

    private ORMap kept() {
      CrdtHandle copy = requireNonNull(objects.table().get(MAP));
      return (ORMap) copy.published().state();
    }

    private List<Crdt<?>> takeDeltas() {
      List<Crdt<?>> deltas = List.copyOf(replication.published);
      replication.published.clear();
      return deltas;
    }

    private void join(Crdt<?> state) {
      objects.way().join(List.of(new Incoming(MAP, state)), () -> {});
    }
  }
}
