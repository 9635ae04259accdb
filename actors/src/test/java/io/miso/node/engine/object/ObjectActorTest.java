package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Initial fetches and limits of objects on real event loops. */
@ParameterizedClass
@ValueSource(ints = {1, 64})
final class ObjectActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");

  private final CrdtTable table = new CrdtTable();

  private final String activation;

  ObjectActorTest(int activateAfter) {
    this.activation = "engine.activate-after = " + activateAfter + "\n";
  }

  @Test
  void firstOperationOnAName_asksPeers_andAnotherNameAsksForItself() throws Exception {
    RecordedReplication replication = new RecordedReplication(false);
    Engine objects = start("", replication);
    CompletableFuture<Outcome> a = add(objects, key(OBJECT, "a"));
    CompletableFuture<Outcome> b = add(objects, key(OBJECT, "b"));
    awaitAsked(replication, 2);

    askedFor(replication, "a").proceed().run();

    assertThat(outcome(a)).isInstanceOf(Done.class);
    assertThat(b).isNotDone();
  }

  @Test
  void nameThatWasRestored_isNotAskedForAgain_byAnotherType() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    Engine objects = start("", replication);
    outcome(add(objects, key(OBJECT, "a")));

    CompletableFuture<Outcome> read = new CompletableFuture<>();
    objects.submit(
        new CrdtKey(OBJECT, "a", CrdtType.GSET), new Operation.Read(Deadline.NONE, read));

    assertThat(((Refused) outcome(read)).reason()).isEqualTo(Reason.WRONG_TYPE);
    assertThat(replication.asked).hasSize(1);
  }

  @Test
  void wholeObjectThatWasRestored_restoresTheNamesItHas() throws Exception {
    RecordedReplication replication = new RecordedReplication(false);
    Engine objects = start("", replication);
    join(objects, key(OBJECT, "a"));
    CompletableFuture<Void> whole = objects.ensureRestored(OBJECT, "");
    awaitAsked(replication, 1);
    replication.asked.get(0).proceed().run();
    whole.get(20, TimeUnit.SECONDS);

    assertThat(outcome(add(objects, key(OBJECT, "a")))).isInstanceOf(Done.class);
    assertThat(replication.asked).hasSize(1);
  }

  @Test
  void endOfTheFunction_makesTheNextOperationAsk() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    Engine objects = start("", replication);
    outcome(add(objects, key(OBJECT, "a")));

    objects.unrestore("f");
    objects.ensureRestored(OBJECT, "a").get(20, TimeUnit.SECONDS);

    outcome(add(objects, key(OBJECT, "a")));
    assertThat(replication.asked).hasSize(2);
  }

  @Test
  void nameThatNobodyHolds_isFetchedOnce_andIsNoReplica() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    Engine objects = start("", replication);

    objects.ensureRestored(OBJECT, "nobody's").get(20, TimeUnit.SECONDS);
    objects.ensureRestored(OBJECT, "nobody's").get(20, TimeUnit.SECONDS);

    assertThat(replication.asked).hasSize(1);
    assertThat(table.functions()).isEmpty();
  }

  @Test
  void readsOfNamesThatNobodyWrote_startNothing_andFillNothing() throws Exception {
    Engine objects = start("limits.crdts-per-object = 2", new RecordedReplication(true));
    for (int i = 0; i < 50; i++) {
      assertThat(outcome(read(objects, key(OBJECT, "read-" + i))))
          .isEqualTo(new Done(CrdtType.GCOUNTER.empty()));
    }

    assertThat(table.ofObject(OBJECT)).isEmpty();
    assertThat(table.functions()).isEmpty();
    assertThat(outcome(add(objects, key(OBJECT, "read-0")))).isInstanceOf(Done.class);
    assertThat(outcome(add(objects, key(OBJECT, "new")))).isInstanceOf(Done.class);
    assertThat(((Refused) outcome(add(objects, key(OBJECT, "third")))).reason())
        .isEqualTo(Reason.LIMIT);
    assertThat(outcome(read(objects, key(OBJECT, "third")))).isInstanceOf(Done.class);
  }

  @Test
  void changesThatLeaveAnEmptyCrdtEmpty_andRefusedOnes_startNothing() throws Exception {
    Engine objects = start("", new RecordedReplication(true));
    CrdtKey set = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
    CrdtKey flag = new CrdtKey(OBJECT, "flag", CrdtType.EW_FLAG);

    assertThat(outcome(apply(objects, set, new Update.SetRemove(Value.of(1)))))
        .isInstanceOf(Done.class);
    assertThat(outcome(apply(objects, set, new Update.Delete()))).isInstanceOf(Done.class);
    assertThat(outcome(apply(objects, flag, new Update.FlagAssign(false))))
        .isInstanceOf(Done.class);
    for (Update refused : List.of(new Update.CounterAdd(0), new Update.SetAdd(Value.of(1)))) {
      assertThat(((Refused) outcome(apply(objects, key(OBJECT, "counter"), refused))).reason())
          .isEqualTo(Reason.INVALID);
    }
    assertThat(
            ((Refused) outcome(apply(objects, flag, new Update.SetRemove(Value.of(1))))).reason())
        .isEqualTo(Reason.INVALID);
    assertThat(table.ofObject(OBJECT)).isEmpty();
  }

  @Test
  void readOfANameThatNobodyWrote_asksPeersOnce_andIsThenAnsweredFromTheTable() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    Engine objects = start("", replication);
    outcome(read(objects, key(OBJECT, "a")));
    outcome(read(objects, key(OBJECT, "a")));
    outcome(read(objects, new CrdtKey(OBJECT, "a", CrdtType.GSET)));

    assertThat(replication.asked).hasSize(1);
    CrdtHandle handle = java.util.Objects.requireNonNull(table.get(key(OBJECT, "a")));
    assertThat(objects.lifeCycle(key(OBJECT, "a"))).isEqualTo(LifeCycle.ABSENT);
    assertThat(handle.readable(() -> 0)).contains(CrdtType.GCOUNTER.empty());

    outcome(add(objects, key(OBJECT, "a")));
    assertThat(table.get(key(OBJECT, "a"))).isSameAs(handle);
    assertThat(handle.readable(() -> 0))
        .hasValueSatisfying(state -> assertThat(state.isLive()).isTrue());
    assertThat(((Refused) outcome(read(objects, new CrdtKey(OBJECT, "a", CrdtType.GSET)))).reason())
        .isEqualTo(Reason.WRONG_TYPE);
  }

  @Test
  void firstRead_waitsForWhatPeersHold() throws Exception {
    RecordedReplication replication = new RecordedReplication(false);
    Engine objects = start("", replication);
    CompletableFuture<Outcome> read = read(objects, key(OBJECT, "a"));
    awaitAsked(replication, 1);
    assertThat(read).isNotDone();

    join(objects, key(OBJECT, "a"));
    askedFor(replication, "a").proceed().run();

    assertThat(((Done) outcome(read)).state().isLive()).isTrue();
  }

  @Test
  void whatAPeerSendsLater_reachesANameThatWasOnlyRead() throws Exception {
    Engine objects = start("", new RecordedReplication(true));
    outcome(read(objects, key(OBJECT, "a")));

    join(objects, key(OBJECT, "a"));

    assertThat(((Done) outcome(read(objects, key(OBJECT, "a")))).state().isLive())
        .isTrue();
  }

  @Test
  void ofNamesThatWereOnlyRead_theOldestIsForgotten() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    TestObjects running = TestObjects.start(KIT, table, replication, activation);
    Engine objects = running.engine();
    for (int i = 0; i <= AbsentNames.MAX; i++) {
      outcome(read(objects, key(OBJECT, "n" + i)));
      replication.asked.clear();
    }
    running.settle();

    assertThat(table.get(key(OBJECT, "n0"))).isNull();
    assertThat(table.get(key(OBJECT, "n1"))).isNotNull();
    outcome(read(objects, key(OBJECT, "n1")));
    assertThat(replication.asked).isEmpty();
    outcome(read(objects, key(OBJECT, "n0")));
    assertThat(replication.asked).hasSize(1);
  }

  @Test
  void endOfTheFunction_forgetsNamesThatWereOnlyRead() throws Exception {
    RecordedReplication replication = new RecordedReplication(true);
    Engine objects = start("", replication);
    outcome(read(objects, key(OBJECT, "a")));

    objects.unrestore("f");
    outcome(read(objects, key(OBJECT, "b")));

    assertThat(table.get(key(OBJECT, "a"))).isNull();
    outcome(read(objects, key(OBJECT, "a")));
    assertThat(replication.asked).hasSize(3);
  }

  @Test
  void readsThatWaitForPeers_areBounded() throws Exception {
    RecordedReplication replication = new RecordedReplication(false);
    TestObjects running =
        TestObjects.start(KIT, table, replication, activation + "limits.stashed-operations = 1");
    Engine objects = running.engine();
    CompletableFuture<Outcome> waiting = read(objects, key(OBJECT, "a"));
    running.settle();
    Runnable fetched = askedFor(replication, "a").proceed();
    for (int i = 1; i < Shard.MAX_FETCHES; i++) {
      CompletableFuture<Outcome> other = read(objects, key(OBJECT, "n" + i));
      running.settle();
      assertThat(other.isDone()).isFalse();
      replication.asked.clear();
    }

    for (String name : List.of("a", "b")) {
      assertThat(((Refused) outcome(read(objects, key(OBJECT, name)))).reason())
          .isEqualTo(Reason.BUSY);
    }
    fetched.run();
    assertThat(outcome(waiting)).isInstanceOf(Done.class);
  }

  @Test
  void limitsBindLocalOperations_andNeverJoins() throws Exception {
    Engine objects = start(
        "limits { crdts-per-object = 1, objects-per-function = 1, functions = 1 }",
        new RecordedReplication(true));
    assertThat(outcome(add(objects, key(OBJECT, "a")))).isInstanceOf(Done.class);

    Refused secondCrdt = (Refused) outcome(add(objects, key(OBJECT, "b")));
    assertThat(secondCrdt.reason()).isEqualTo(Reason.LIMIT);
    assertThat(secondCrdt.field()).isEqualTo("statefulObjectBase.crdtName");
    Refused secondObject = (Refused) outcome(add(objects, key(new ObjectKey("f", "o2"), "a")));
    assertThat(secondObject.field()).isEqualTo("statefulObjectBase.statefulObjectId");
    Refused secondFunction = (Refused) outcome(add(objects, key(ObjectKey.defaultOf("g"), "a")));
    assertThat(secondFunction.reason()).isEqualTo(Reason.LIMIT);
    assertThatThrownBy(
            () -> objects.ensureRestored(ObjectKey.defaultOf("g"), "").get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(LimitException.class);

    join(objects, key(OBJECT, "b"));
    join(objects, key(new ObjectKey("f", "o2"), "a"));
    join(objects, key(ObjectKey.defaultOf("g"), "a"));
    assertThat(table.functions()).containsExactlyInAnyOrder("f", "g");
    assertThat(table.ofFunction("f")).hasSize(3);
  }

  @Test
  void operationsOfManyThreadsOnANameThatWasOnlyRead_allCount() throws Exception {
    Engine objects = start("", new RecordedReplication(true));
    CrdtKey key = key(OBJECT, "a");
    outcome(read(objects, key));
    CompletableFuture<?>[] clients = new CompletableFuture<?>[4];
    for (int client = 0; client < clients.length; client++) {
      clients[client] = CompletableFuture.runAsync(() -> {
        for (int i = 0; i < 500; i++) {
          add(objects, key).join();
        }
      });
    }
    CompletableFuture.allOf(clients).get(20, TimeUnit.SECONDS);

    assertThat(((GCounter) ((Done) outcome(read(objects, key))).state()).value())
        .isEqualTo(2000);
  }

  private Engine start(String changedSettings, RecordedReplication replication) {
    return TestObjects.start(KIT, table, replication, activation + changedSettings)
        .engine();
  }

  private static CrdtKey key(ObjectKey object, String name) {
    return new CrdtKey(object, name, CrdtType.GCOUNTER);
  }

  private static CompletableFuture<Outcome> add(Engine objects, CrdtKey key) {
    return apply(objects, key, new Update.CounterAdd(1));
  }

  private static CompletableFuture<Outcome> apply(Engine objects, CrdtKey key, Update update) {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    objects.submit(key, new Operation.Apply(update, Deadline.NONE, reply));
    return reply;
  }

  private static CompletableFuture<Outcome> read(Engine objects, CrdtKey key) {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    objects.submit(key, new Operation.Read(Deadline.NONE, reply));
    return reply;
  }

  private static void join(Engine objects, CrdtKey key) throws Exception {
    CompletableFuture<Void> joined = new CompletableFuture<>();
    objects.join(
        List.of(
            new Incoming(key, GCounter.empty().add(new ReplicaId(9, 9, 1), 1).state())),
        () -> joined.complete(null));
    joined.get(20, TimeUnit.SECONDS);
  }

  private static Outcome outcome(CompletableFuture<Outcome> reply) throws Exception {
    return reply.get(20, TimeUnit.SECONDS);
  }

  /** CRDTs ask in any order. */
  private static RecordedReplication.Asked askedFor(RecordedReplication replication, String name) {
    return replication.asked.stream()
        .filter(asked -> asked.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitAsked(RecordedReplication replication, int count) {
    KIT.probe().awaitAssert(() -> {
      assertThat(replication.asked).hasSize(count);
      return null;
    });
  }
}
