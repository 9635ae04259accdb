package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.EngineScope;
import io.miso.node.engine.LifeCycle;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a start in mode sync reads of the disk. */
final class IndexCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final CrdtKey STOCK = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);

  /** Those of the node itself, and of what it knows of others. */
  private static final long OWN_RECORDS = 2;

  private record Due(long atMs, Runnable action) {}

  private final Queue<Due> due = new PriorityQueue<>(Comparator.comparing(Due::atMs));
  private final MemoryDisk disk = new MemoryDisk();
  private final List<Long> read = new ArrayList<>();
  private long nowMs = 1_000;
  private Storage storage;
  private SimulatedObjects objects;

  IndexCoreTest() throws IOException {
    start();
  }

  @Test
  void copyThatLeftMemory_isNotRead_untilItChanged() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    idle();
    assertStarts(COUNTER, 0);

    update(COUNTER, new Update.CounterAdd(2));
    assertStarts(COUNTER, 1);
    assertStarts(COUNTER, 0);
  }

  @Test
  void entryThatStillWaits_isVoid_onceItsCopyChanged() throws IOException {
    List<CrdtKey> keys = IntStream.range(0, 2_000)
        .mapToObj(number -> new CrdtKey(OBJECT, "counter-" + number, CrdtType.PNCOUNTER))
        .toList();
    keys.forEach(key -> objects.update(key, new Update.CounterAdd(1), answer -> {}));
    while (objects.table().countEvicted(OBJECT) == 0) {
      step();
    }

    keys.forEach(key -> objects.update(key, new Update.CounterAdd(1), answer -> {}));
    for (int commits = 0; commits < 10; commits++) {
      storage.commit();
    }

    assertThat(disk.notAsIndexed()).isEmpty();
    idle();
    idle();
    start();
    assertThat(read).isEmpty();
  }

  @Test
  void copyInMemory_isNotRead_afterAStopThatHadTime() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    rest();
    storage.index(() -> false);
    assertStarts(COUNTER, 1);

    update(COUNTER, new Update.CounterAdd(2));
    rest();
    storage.index(() -> true);
    assertStarts(COUNTER, 0);
  }

  @Test
  void stop_hidesNoResultThatIsAwaited() throws IOException {
    Steps steps =
        new Steps(new SessionId(1, 1), 1, 0, List.of(new Step.Change(new Update.CounterAdd(5))));
    objects.way().submit(COUNTER, new Operation.Perform(steps, new CompletableFuture<>()));
    rest();

    storage.index(() -> true);

    assertStarts(COUNTER, 1);
    assertThat(requireNonNull(objects.table().here(COUNTER)).hasUnconfirmedResults())
        .isTrue();
  }

  /** Waits until the counter's changes are on disk, and it is still in memory. */
  private void rest() throws IOException {
    step();
    assertThat(objects.way().lifeCycle(COUNTER)).isEqualTo(LifeCycle.PASSIVATED);
  }

  @Test
  void boundedCounter_isReadEachTime() throws IOException {
    update(STOCK, new Update.CounterAdd(5));
    idle();

    assertStarts(STOCK, 1);
    assertStarts(STOCK, 1);
  }

  @Test
  void copyOfSeveralRecords_staysOnDisk_andGoesOnFromAllOfThem() throws IOException {
    for (int commit = 0; commit < 6; commit++) {
      addElements(commit, commit == 0 ? 2_000 : 150);
    }
    idle();
    assertStarts(SET, 0);
    assertThat(objects.table().here(SET)).isNull();

    for (int commit = 6; commit < 9; commit++) {
      addElements(commit, 150);
    }
    Crdt<?> changed = state(SET);
    for (int starts = 0; starts < 2; starts++) {
      start();
      assertThat(state(SET)).isEqualTo(changed);
      assertThat(Set.copyOf(read)).as("it has several records").hasSizeGreaterThan(1);
    }
    idle();
    assertStarts(SET, 0);
  }

  @Test
  void copyWhoseResultsWereConfirmed_staysOnDisk() throws IOException {
    SessionId session = new SessionId(1, 1);
    Steps steps = new Steps(session, 1, 0, List.of(new Step.Change(new Update.CounterAdd(5))));
    objects.way().submit(COUNTER, new Operation.Perform(steps, new CompletableFuture<>()));
    idle();
    assertStarts(COUNTER, 1);
    assertThat(requireNonNull(objects.table().here(COUNTER)).hasUnconfirmedResults())
        .isTrue();

    objects.way().confirmed(COUNTER, session, 1);
    idle();

    assertStarts(COUNTER, 0);
    assertThat(objects.table().here(COUNTER)).isNull();
  }

  /** A start finds the same state, and the same digest, by reading so many records of CRDTs. */
  private void assertStarts(CrdtKey key, int records) throws IOException {
    Crdt<?> before = state(key);
    start();
    assertThat(read).hasSize(records);
    assertThat(state(key)).isEqualTo(before);
    assertThat(objects.table().digests("f").live())
        .singleElement()
        .satisfies(entry -> assertThat(entry.digest()).isEqualTo(before.digest()));
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  private void addElements(int commit, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      objects.update(SET, new Update.SetAdd(Value.of("element " + commit + i)), answer -> {});
    }
    storage.commit();
    storage.commit();
  }

  private void start() throws IOException {
    due.clear();
    read.clear();
    disk.tellReads(number -> {
      if (number >= OWN_RECORDS) {
        read.add(number);
      }
    });
    storage = new Storage(disk.mount(), true, TestNodes.id(1), 0);
    disk.tellReads(number -> {});
    objects = new SimulatedObjects(
        TestNodes.settings(""),
        storage.node().births(),
        () -> nowMs,
        new FunctionUses(() -> nowMs, 9),
        new RecordedReplication(true),
        storage.node().durability(),
        (delayMs, action) -> due.add(new Due(nowMs + delayMs, action)),
        EngineScope.Observer.NOBODY);
    objects.load(storage.node().copies().take());
  }

  private void idle() throws IOException {
    for (long endMs = nowMs + 90_000; nowMs < endMs; ) {
      step();
    }
  }

  private void step() throws IOException {
    Due next = due.remove();
    nowMs = next.atMs();
    next.action().run();
    storage.commit();
  }

  private void update(CrdtKey key, Update update) throws IOException {
    objects.update(key, update, answer -> {});
    storage.commit();
  }

  private Crdt<?> state(CrdtKey key) {
    return requireNonNull(objects.table().get(key)).published().state();
  }
}
