package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.storage.Disk;
import io.miso.node.storage.ForwardingDisk;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Passivated CRDTs keep working without an actor. */
final class IdleCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = key("counter", CrdtType.PNCOUNTER);
  private static final CrdtKey STOCK = key("stock", CrdtType.BOUNDED_COUNTER);

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);
  private final List<Outcome> answers = new ArrayList<>();

  private SimulatedObjects objects = time.start("engine.activate-after = 2", Durability.NONE);

  @Test
  void copyThatNobodyChanges_losesItsCore_andGoesOnFromItsState() {
    update(COUNTER, new Update.CounterAdd(4));
    update(COUNTER, new Update.CounterAdd(1));
    time.passes(1_000);
    assertThat(isActive(COUNTER)).as("it was changed just now").isTrue();

    time.passes(60_000);
    assertThat(isActive(COUNTER)).isFalse();
    assertThat(copy(COUNTER).readable(() -> 0)).isPresent();
    update(COUNTER, new Update.CounterAdd(1));
    update(COUNTER, new Update.CounterAdd(1));

    assertThat(((PNCounter) copy(COUNTER).published().state()).value()).isEqualTo(7);
    assertThat(isActive(COUNTER)).isTrue();
  }

  @Test
  void stateThatNobodyAsksFor_isPacked_andComesBackAsItWas() {
    CrdtKey set = key("set", CrdtType.OR_SET);
    update(set, new Update.SetAdd(Value.of("x")));
    update(set, new Update.SetAdd(Value.of("y")));
    Crdt<?> before = copy(set).published().state();

    time.passes(120_000);
    assertThat(copy(set).published().isPacked()).isTrue();
    assertThat(copy(set).published().state()).isEqualTo(before).isNotSameAs(before);
    assertThat(copy(set).published().state().digest()).isEqualTo(before.digest());
  }

  @Test
  void copyWhoseSessionsWereAwaited_leavesMemory_onceTheyAreOver() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    Steps steps =
        new Steps(new SessionId(1, 1), 1, 0, List.of(new Step.Change(new Update.CounterAdd(5))));
    objects.way().submit(COUNTER, new Operation.Perform(steps, new CompletableFuture<>()));
    for (int minutes = 0; minutes < 60; minutes++) {
      time.passes(60_000);
      storage.commit();
    }
    assertThat(objects.table().here(COUNTER)).isNotNull();

    objects.way().retainSessions(session -> false);
    time.passes(3_600_000);
    storage.commit();

    assertThat(objects.table().here(COUNTER)).isNull();
    assertThat(copy(COUNTER).hasContent()).isTrue();
  }

  @Test
  void copyOnDisk_comesBackToBeOffered_onlyWhereSomebodyWantsIt() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    update(COUNTER, new Update.CounterAdd(5));
    for (int minutes = 0; minutes < 60; minutes++) {
      time.passes(60_000);
      storage.commit();
    }
    assertThat(objects.table().here(COUNTER)).isNull();

    replication.holders = new Holders(false, List.of(), List.of());
    time.passes(3_600_000);
    assertThat(objects.table().here(COUNTER)).isNull();

    replication.holders = new Holders(false, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    time.passes(3_600_000);
    assertThat(objects.table().here(COUNTER)).isNotNull();
  }

  @Test
  void whatIsPending_isSentFirst() {
    objects =
        time.start("replication.interval = 5 minutes, engine.activate-after = 1", Durability.NONE);
    update(COUNTER, new Update.CounterAdd(1));
    objects.way().flush(OBJECT, COUNTER, replication.published::clear);
    update(COUNTER, new Update.CounterAdd(5));
    time.passes(290_000);
    assertThat(isActive(COUNTER)).isTrue();
    assertThat(replication.published).isEmpty();
    time.passes(400_000);

    assertThat(replication.published).hasSize(1);
    assertThat(isActive(COUNTER)).isFalse();
  }

  /** Without a core a copy that is on disk counts as handed over, and `sync` would not wait for it. */
  @Test
  void changeThatWaitsForTheNextCommit_keepsTheCore_thoughTheOneBeforeHasLeft() throws Exception {
    Disk slow = new ForwardingDisk(new MemoryDisk().mount()) {
      @Override
      public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
        time.passes(10_000);
        super.commit(written, removed);
      }
    };
    Storage storage = new Storage(slow, false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    update(COUNTER, new Update.CounterAdd(1));
    time.passes(200);
    update(COUNTER, new Update.CounterAdd(1));
    storage.commit();
    assertThat(replication.published).hasSize(1);

    CompletableFuture<Void> flushed = objects.way().flush("f");

    assertThat(flushed).isNotDone();
    storage.commit();
    assertThat(flushed).isDone();
    assertThat(replication.published).hasSize(2);
  }

  @Test
  void idleCopies_countTowardsTheLimit() {
    objects = time.start("limits.crdts-per-object = 1", Durability.NONE);
    update(COUNTER, new Update.CounterAdd(5));
    time.passes(60_000);

    update(key("second", CrdtType.PNCOUNTER), new Update.CounterAdd(1));

    assertThat(answers.get(1)).isInstanceOf(Refused.class);
    update(COUNTER, new Update.CounterAdd(1));
    assertThat(answers.get(2)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void batchSeesAndChangesWhatIsIdle() {
    update(COUNTER, new Update.CounterAdd(5));
    time.passes(60_000);
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();

    objects
        .way()
        .batch(
            OBJECT,
            List.of(
                new BatchStep(COUNTER, new Step.Change(new Update.CounterSubtract(2))),
                new BatchStep(STOCK, Step.Look.LOOK)),
            reply);

    assertThat(((BatchOutcome.Applied) reply.join()).results().get(0))
        .isEqualTo(new StepResult.Count(3));
  }

  /** Else the last ones could be sold on no other node. */
  @Test
  void idleStock_givesRights() {
    update(STOCK, new Update.CounterAdd(10));
    time.passes(60_000);
    assertThat(isActive(STOCK)).isFalse();
    ReplicaId asker = new ReplicaId(9, 9, 1);
    BoundedCounter stock = (BoundedCounter) copy(STOCK).published().state();
    GiveRights gift = GiveRights.to(asker, stock.era(), 4);

    objects.way().give(STOCK, gift);

    assertThat(gift.reply()).isCompleted();
    assertThat(((BoundedCounter) copy(STOCK).published().state()).rights(asker))
        .as("half of what there is, as that is more than was asked for")
        .isEqualTo(5);
  }

  @Test
  void idleCopyOfAFunctionThatIsNotWantedHere_goesOnceAPeerHasIt() {
    update(COUNTER, new Update.CounterAdd(5));
    time.passes(60_000);
    replication.holders = new Holders(false, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    for (int seconds = 0; seconds < 2 * 3_600 && replication.confirming.isEmpty(); seconds++) {
      time.passes(1_000);
    }
    long number = copy(COUNTER).number();
    List.copyOf(replication.confirming).forEach(each -> each.reply().accept(number));

    assertThat(objects.table().get(COUNTER)).isNull();
  }

  private void update(CrdtKey key, Update update) {
    objects.update(key, update, answers::add);
  }

  private CrdtHandle copy(CrdtKey key) {
    return requireNonNull(objects.table().get(key));
  }

  private static CrdtKey key(String name, CrdtType type) {
    return new CrdtKey(OBJECT, name, type);
  }

  private boolean isActive(CrdtKey key) {
    return objects.way().lifeCycle(key) == LifeCycle.ACTIVE;
  }
}
