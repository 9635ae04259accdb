package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorNotFound;
import akka.actor.DeadLetter;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.identity.Births;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The engine under concurrent callers, and the actors that it starts. */
final class EngineThreadsTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final int CALLERS = 6;
  private static final int ROUNDS = 20;
  private static final int BURST = 4;
  private static final List<CrdtKey> KEYS = IntStream.range(0, 48)
      .mapToObj(i -> new CrdtKey(new ObjectKey("f", "o" + i % 12), "c" + i, CrdtType.PNCOUNTER))
      .toList();
  private static final CrdtKey KEY = KEYS.get(0);

  private final CrdtTable table = new CrdtTable();
  private final RecordedReplication replication = new RecordedReplication(true);
  private final AtomicLong now = new AtomicLong();

  /** Time jumps after each round, so that actors start and stop while callers are adding. */
  @ParameterizedTest
  @CsvSource({"1, 1", "1, 64", "4, 1", "4, 64"})
  void concurrentAdditions_allCount_inEachCallersOrder_andReachReplication(
      int loops, int activateAfter) throws Exception {
    TestObjects objects =
        start("engine { event-loops = " + loops + ", activate-after = " + activateAfter + " }");
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      callers.add(CompletableFuture.runAsync(
          () -> addToAllKeys(objects), task -> new Thread(task).start()));
    }
    for (CompletableFuture<Void> caller : callers) {
      caller.get(60, TimeUnit.SECONDS);
    }
    objects.engine().flush("f").get(20, TimeUnit.SECONDS);

    Map<CrdtKey, PNCounter> sent = new HashMap<>();
    replication.together.forEach(frame -> frame.forEach((key, delta) ->
        sent.merge(key, (PNCounter) delta.state(), (one, other) -> one.join(other))));
    for (CrdtKey key : KEYS) {
      PNCounter state =
          (PNCounter) Objects.requireNonNull(table.here(key)).published().state();
      assertThat(state.value()).isEqualTo(CALLERS * ROUNDS * BURST);
      assertThat(sent).containsEntry(key, state);
    }
  }

  private void addToAllKeys(TestObjects objects) {
    for (int round = 0; round < ROUNDS; round++) {
      List<List<CompletableFuture<StepResult>>> bursts = KEYS.stream()
          .map(key -> IntStream.range(0, BURST).mapToObj(i -> add(objects, key)).toList())
          .toList();
      for (List<CompletableFuture<StepResult>> burst : bursts) {
        assertThat(burst.stream().map(reply -> ((StepResult.Count) reply.join()).value()))
            .isSorted()
            .doesNotHaveDuplicates();
      }
      synchronized (this) {
        now.addAndGet(2_000);
        KIT.passes(Duration.ofSeconds(1));
      }
    }
  }

  @Test
  void activateAfterOne_startsAnObjectActorWithACrdtChild_andBothStopWhenIdle() throws Exception {
    TestObjects objects = start("engine { event-loops = 1, activate-after = 1 }");

    add(objects, KEY).get(20, TimeUnit.SECONDS);

    assertThat(exists(objects, "objects/object-*/crdt-*")).isTrue();
    assertThat(objects.engine().lifeCycle(KEY)).isEqualTo(LifeCycle.ACTIVE);

    now.addAndGet(4_000);
    objects.passes(Duration.ofSeconds(1));

    assertThat(exists(objects, "objects/*")).isFalse();
    assertThat(objects.engine().lifeCycle(KEY)).isEqualTo(LifeCycle.PASSIVATED);
    assertThat(add(objects, KEY).get(20, TimeUnit.SECONDS)).isEqualTo(new StepResult.Count(2));
    assertThat(exists(objects, "objects/object-*/crdt-*")).isTrue();
  }

  @Test
  void withActivateAfter_aSingleChangeStartsNoActor_andContinuousUseDoes() throws Exception {
    TestObjects objects = start("engine { event-loops = 1, activate-after = 64 }");

    add(objects, KEY).get(20, TimeUnit.SECONDS);

    assertThat(exists(objects, "objects")).isTrue();
    assertThat(exists(objects, "objects/*")).isFalse();
    assertThat(objects.engine().lifeCycle(KEY)).isEqualTo(LifeCycle.PASSIVATED);

    for (int i = 1; i < 64; i++) {
      add(objects, KEY).get(20, TimeUnit.SECONDS);
    }
    assertThat(exists(objects, "objects/object-*/crdt-*")).isTrue();
  }

  @Test
  void crdtActor_sendsItsChangesOnItsTimer_andALateMessageIsANamedDeadLetter() throws Exception {
    TestObjects objects = start("engine.event-loops = 1");
    add(objects, KEY).get(20, TimeUnit.SECONDS);
    add(objects, KEY).get(20, TimeUnit.SECONDS);
    ActorRef<ObjectCommand> object = find(objects, "objects/object-*");
    ActorRef<CrdtCommand> crdt = find(objects, "objects/object-*/crdt-*");

    objects.passes(Duration.ofMillis(199));
    assertThat(replication.published).isEmpty();
    objects.passes(Duration.ofMillis(1));
    assertThat(replication.published).hasSize(1);

    TestProbe<DeadLetter> probe = KIT.probe();
    Adapter.toClassic(KIT.system())
        .eventStream()
        .subscribe(Adapter.toClassic(probe.ref()), DeadLetter.class);
    now.addAndGet(4_000);
    object.tell(new ObjectCommand.CheckIdle());
    probe.expectTerminated(crdt);
    probe.expectTerminated(object);
    crdt.tell(new CrdtCommand.RightsFetched(new Rights.Answered(7)));
    assertThat(probe.receiveMessage().message())
        .hasToString("RightsFetched[result=Answered[number=7]]");
  }

  @Test
  void objectActor_runsTheRequestsOfAMessageInOrder() throws Exception {
    TestObjects objects = start("engine.event-loops = 1");
    add(objects, KEY).get(20, TimeUnit.SECONDS);
    TestProbe<StepResult> results = KIT.probe();
    Queue<Request> requests = new ArrayDeque<>();
    for (int amount : List.of(10, 100)) {
      CompletableFuture<StepResult> reply = new CompletableFuture<>();
      var unused = reply.thenAccept(results.ref()::tell);
      requests.add(
          new Request.OnCrdt(KEY, new Operation.Change(new Update.CounterAdd(amount), reply), 1));
    }

    find(objects, "objects/object-*").tell(new ObjectCommand.RunRequests(requests));

    results.expectMessage(new StepResult.Count(11));
    results.expectMessage(new StepResult.Count(111));
  }

  private static <M> ActorRef<M> find(TestObjects objects, String path) throws Exception {
    objects.settle();
    return Adapter.toTyped(Adapter.toClassic(KIT.system())
        .actorSelection(objects.guardian().path() + "/" + path)
        .resolveOne(Duration.ofSeconds(20))
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS));
  }

  private TestObjects start(String changedSettings) {
    return new TestObjects(
        KIT,
        TestNodes.settings(changedSettings),
        new Births(TestNodes.id(1)),
        now::get,
        table,
        replication);
  }

  private static CompletableFuture<StepResult> add(TestObjects objects, CrdtKey key) {
    CompletableFuture<StepResult> reply = new CompletableFuture<>();
    objects.engine().submit(key, new Operation.Change(new Update.CounterAdd(1), reply));
    return reply;
  }

  /** Returns true if an actor matches the path below the guardian. */
  private static boolean exists(TestObjects objects, String path) throws Exception {
    try {
      var unused = find(objects, path);
      return true;
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(ActorNotFound.class);
      return false;
    }
  }
}
