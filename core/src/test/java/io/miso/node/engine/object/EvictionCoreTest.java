package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.EWFlag;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.primary.Primaries;
import io.miso.node.site.Prefixes;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** CRDTs that nobody uses are on disk alone. */
final class EvictionCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = key("counter", CrdtType.PNCOUNTER);

  private record Due(long atMs, long number, Runnable action) {}

  private final Queue<Due> due =
      new PriorityQueue<>(Comparator.comparing(Due::atMs).thenComparing(Due::number));
  private final RecordedReplication replication = new RecordedReplication(true);
  private final List<Outcome> answers = new ArrayList<>();
  private final MemoryDisk disk = new MemoryDisk();
  private final HeapRoom heap = new HeapRoom();
  private long nowMs = 1_000;
  private long scheduled;
  private Storage storage;
  private SimulatedObjects objects;

  EvictionCoreTest() throws IOException {
    start("");
  }

  @Test
  void evictedReplica_isGarbage_soThatItKeepsNoPagesOnDisk() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    WeakReference<Object> replica =
        new WeakReference<>(requireNonNull(objects.table().here(COUNTER)));

    passes(120);
    replication.calls.clear();
    System.gc();

    assertThat(replica.refersTo(null)).isTrue();
  }

  @Test
  void copyThatNobodyUses_leavesMemory_andGoesOnWithItsNextOperation() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(30);
    assertThat(objects.table().here(COUNTER)).as("it was changed just now").isNotNull();

    passes(60);
    assertThat(objects.table().here(COUNTER)).isNull();
    assertThat(value()).as("who looks at it finds it").isEqualTo(5);
    assertThat(objects.table().here(COUNTER))
        .as("a look does not bring it back")
        .isNull();
    int asked = replication.asked.size();
    update(COUNTER, new Update.CounterAdd(2));

    assertThat(value()).isEqualTo(7);
    assertThat(counter().additions()).as("it writes on under its replica id").hasSize(1);
    assertThat(replication.asked).as("peers told of all changes").hasSize(asked);
  }

  @Test
  void withAnAmpleHeap_anIdleReplicaStaysForTenMinutes() throws IOException {
    heap.setAmple(true);
    update(COUNTER, new Update.CounterAdd(5));

    passes(590);
    assertThat(objects.table().here(COUNTER)).isNotNull();
    passes(700);
    assertThat(objects.table().here(COUNTER)).isNull();
  }

  @Test
  void explicitEvictionTime_alsoAppliesWithAnAmpleHeap() throws IOException {
    start("functions.evict-after = 30 s");
    heap.setAmple(true);
    update(COUNTER, new Update.CounterAdd(5));

    passes(90);
    assertThat(objects.table().here(COUNTER)).isNull();
  }

  @Test
  void whereTheFunctionEnded_peersAreAskedBeforeTheNextOperation() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);
    int asked = replication.asked.size();

    objects.way().unrestore("f");
    update(COUNTER, new Update.CounterAdd(2));

    assertThat(replication.asked).hasSize(asked + 1);
    assertThat(value()).isEqualTo(7);
  }

  @Test
  void withTooManyUnsavedReplicas_writesToOthersWaitASecond_andUnsavedOnesContinue()
      throws IOException {
    CrdtKey busy = key("busy", CrdtType.PNCOUNTER);
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);
    objects.add(busy, 1, result -> {});
    heap.allow(0);

    List<CompletableFuture<Outcome>> replies = new ArrayList<>();
    for (CrdtKey key : List.of(COUNTER, key("new", CrdtType.PNCOUNTER), busy)) {
      CompletableFuture<Outcome> reply = new CompletableFuture<>();
      objects
          .way()
          .submit(key, new Operation.Apply(new Update.CounterAdd(2), Deadline.NONE, reply));
      replies.add(reply);
    }

    assertThat(replies).extracting(CompletableFuture::isDone).containsExactly(false, false, true);
    passes(1);
    assertThat(replies).allMatch(reply -> reply.getNow(null) instanceof Outcome.Done);
    assertThat(value()).isEqualTo(7);
  }

  @Test
  void throttledWrite_isAppliedOnce_andDoesNotDelayAPeersState() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);
    heap.emptying(true);
    heap.allow(-1);
    update(COUNTER, new Update.CounterAdd(2));

    join(COUNTER, PNCounter.empty().add(new ReplicaId(9, 9, 1), 3).state());

    assertThat(value()).isEqualTo(8);
    passes(2);
    assertThat(value()).isEqualTo(10);
  }

  @Test
  void readOfACopyOnDisk_startsNoActor() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);

    objects.read(COUNTER, answers::add);

    assertThat(answers).hasSize(2).last().isEqualTo(new Outcome.Done(counter()));
    assertThat(objects.way().lifeCycle(COUNTER)).isEqualTo(LifeCycle.PASSIVATED);
  }

  @Test
  void firstReadAfterAStart_startsNoActor_whereThereIsNobodyToAsk() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    start("");
    replication.isAlone = true;
    replication.asked.clear();

    objects.read(COUNTER, answers::add);

    assertThat(answers).hasSize(2).last().isEqualTo(new Outcome.Done(counter()));
    assertThat(replication.asked).isEmpty();
    assertThat(objects.way().lifeCycle(COUNTER)).isEqualTo(LifeCycle.PASSIVATED);
  }

  @Test
  void read_doesNotOvertakeAFirstWriteThatWaitsForRoom() throws IOException {
    heap.emptying(true);
    heap.allow(-1);
    update(COUNTER, new Update.CounterAdd(5));

    objects.read(COUNTER, answers::add);

    assertThat(answers).isEmpty();
    passes(2);
    assertThat(value()).isEqualTo(5);
    assertThat(answers).hasSize(2).last().isEqualTo(new Outcome.Done(counter()));
  }

  @Test
  void whatPeersSend_isJoinedToWhatIsOnDisk() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);

    join(COUNTER, PNCounter.empty().add(new ReplicaId(9, 9, 1), 3).state());

    assertThat(value()).isEqualTo(8);
  }

  @Test
  void startReadsAnIndex_andCopiesGoOnFromTheDisk() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    storage.commit();
    start("limits { crdts-per-object = 1, objects-per-function = 1 }");

    assertThat(replication.held).endsWith("f");
    assertThat(objects.table().here(COUNTER)).isNull();
    assertThat(
            ChangeCursor.of(objects.table(), COUNTER.object(), Prefixes.ALL, ChangeNumbers.NONE, 0)
                .next(9, 1_000))
        .as("a scan finds it")
        .containsExactly(COUNTER);
    update(key("second", CrdtType.PNCOUNTER), new Update.CounterAdd(1));
    update(
        new CrdtKey(new ObjectKey("f", "more"), "c", CrdtType.GCOUNTER), new Update.CounterAdd(1));
    update(COUNTER, new Update.CounterAdd(2));

    assertThat(answers.subList(1, 3)).as("limits count it").allMatch(Refused.class::isInstance);
    assertThat(value()).isEqualTo(7);
    assertThat(counter().additions()).as("the start is unconfirmed").hasSize(2);
  }

  @Test
  void twoTypesUnderOneName_areToldApart_onDiskAsWell() throws IOException {
    CrdtKey flag = key("counter", CrdtType.EW_FLAG);
    update(COUNTER, new Update.CounterAdd(5));
    join(flag, EWFlag.empty().enable(new ReplicaId(9, 9, 1)).state());
    storage.commit();
    start("");

    assertThat(copy(COUNTER).ownsName()).isTrue();
    assertThat(copy(flag).ownsName()).isFalse();
    update(flag, new Update.FlagAssign(false));

    assertThat(answers.get(1)).isInstanceOf(Refused.class);
    assertThat(objects.table().ofObject(OBJECT)).hasSize(2);
  }

  @Test
  void copyWhoseResultsAClientMayAskForAgain_staysInMemory() throws IOException {
    SessionId session = new SessionId(1, 1);
    CompletableFuture<List<StepResult>> reply = new CompletableFuture<>();
    Steps steps = new Steps(session, 1, 0, List.of(new Step.Change(new Update.CounterAdd(5))));
    objects.way().submit(COUNTER, new io.miso.node.engine.replica.Operation.Perform(steps, reply));
    passes(90);
    assertThat(objects.table().here(COUNTER)).isNotNull();

    objects.way().confirmed(COUNTER, session, 1);
    passes(60);

    assertThat(objects.table().here(COUNTER)).isNull();
  }

  @Test
  void copyOfAFunctionThatIsNotWantedHere_isInMemoryAgain_untilAPeerHasIt() throws IOException {
    update(COUNTER, new Update.CounterAdd(5));
    passes(90);
    assertThat(objects.table().here(COUNTER)).isNull();
    replication.holders = new Holders(false, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    for (int seconds = 0; seconds < 7_200 && replication.confirming.isEmpty(); seconds++) {
      passes(1);
    }
    assertThat(replication.confirming).isNotEmpty();
    long number = copy(COUNTER).number();
    List.copyOf(replication.confirming).forEach(each -> each.reply().accept(number));
    passes(1);

    assertThat(objects.table().get(COUNTER)).isNull();
  }

  private void start(String settings) throws IOException {
    due.clear();
    storage = new Storage(disk.mount(), false, TestNodes.id(1), 0);
    objects = new SimulatedObjects(
        TestNodes.settings(settings),
        storage.node().births(),
        () -> nowMs,
        new CrdtTable(),
        new FunctionUses(() -> nowMs, 9),
        replication,
        storage.node().durability(),
        (delayMs, action) -> due.add(new Due(nowMs + delayMs, scheduled++, action)),
        EngineScope.Observer.NOBODY,
        heap,
        Primaries.none());
    objects.load(storage.node().copies().take());
  }

  private void passes(int seconds) throws IOException {
    for (int i = 0; i < seconds; i++) {
      long endMs = nowMs + 1_000;
      for (Due next = due.peek(); next != null && next.atMs() <= endMs; next = due.peek()) {
        due.remove();
        nowMs = Math.max(nowMs, next.atMs());
        next.action().run();
      }
      nowMs = endMs;
      storage.commit();
    }
  }

  private void update(CrdtKey key, Update update) throws IOException {
    objects.update(key, update, answers::add);
    storage.commit();
  }

  private void join(CrdtKey key, io.miso.crdt.Crdt<?> state) {
    objects.way().join(List.of(new Incoming(key, state)), () -> {});
  }

  private long value() {
    return counter().value();
  }

  private PNCounter counter() {
    return (PNCounter) copy(COUNTER).published().state();
  }

  private CrdtHandle copy(CrdtKey key) {
    return requireNonNull(objects.table().get(key));
  }

  private static CrdtKey key(String name, CrdtType type) {
    return new CrdtKey(OBJECT, name, type);
  }
}
