package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.identity.Births;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What deletions leave in an object: no actors, and no names that count. */
@ParameterizedClass
@ValueSource(ints = {1, 64})
final class LeftoversTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final SessionId SESSION = new SessionId(1, 1);
  private static final String FEW = "limits.crdts-per-object = 2\nreplication.interval = 0";

  private final CrdtTable table = new CrdtTable();
  private final AtomicLong now = new AtomicLong();
  private final RecordedReplication replication = new RecordedReplication(true);

  private final String activation;

  LeftoversTest(int activateAfter) {
    this.activation = "engine.activate-after = " + activateAfter + "\n";
  }

  @Test
  void namesThatComeAndGo_fillNothing_andLeaveNothing() throws Exception {
    replication.hasTargets = false;
    TestObjects running = start();
    Engine objects = running.engine();
    for (int i = 0; i < 50; i++) {
      assertThat(outcome(apply(objects, key(i), new Update.CounterAdd(1))))
          .isInstanceOf(Done.class);
      assertThat(outcome(apply(objects, key(i), new Update.Delete()))).isInstanceOf(Done.class);
    }

    passivate(running);
    assertThat(table.ofObject(OBJECT)).isEmpty();
  }

  @Test
  void whatOthersMayHave_stays_withoutAnActor_andCountsTowardsNoLimit() throws Exception {
    TestObjects running = start();
    Engine objects = running.engine();
    for (int i = 0; i < 20; i++) {
      join(objects, key(i));
      outcome(apply(objects, key(i), new Update.Delete()));
    }
    passivate(running);
    assertThat(table.ofObject(OBJECT))
        .hasSize(20)
        .allMatch(each -> objects.lifeCycle(each.key()) == LifeCycle.TOMBSTONE);

    assertThat(((GCounter)
                ((Done) outcome(apply(objects, key(7), new Update.CounterAdd(5)))).state())
            .value())
        .isEqualTo(5);
    assertThat(outcome(apply(objects, key(8), new Update.CounterAdd(1)))).isInstanceOf(Done.class);
    assertThat(outcome(apply(objects, key(9), new Update.CounterAdd(1))))
        .isInstanceOf(Refused.class);
    assertThat(outcome(apply(objects, key(9), new Update.Delete()))).isInstanceOf(Done.class);
    assertThat(outcome(read(objects, key(9)))).isInstanceOf(Done.class);
  }

  @Test
  void whatAPeerSendsAgainOfWhatWasDeleted_wakesNothing_andNewsDoes() throws Exception {
    TestObjects running = start();
    Engine objects = running.engine();
    join(objects, key(1));
    outcome(apply(objects, key(1), new Update.Delete()));
    passivate(running);
    assertThat(table.ofObject(OBJECT))
        .hasSize(1)
        .allMatch(each -> objects.lifeCycle(each.key()) == LifeCycle.TOMBSTONE);

    join(objects, key(1));
    assertThat(table.ofObject(OBJECT))
        .allMatch(each -> objects.lifeCycle(each.key()) == LifeCycle.TOMBSTONE);
    join(objects, key(1), 2);

    assertThat(((GCounter) ((Done) outcome(read(objects, key(1)))).state()).value())
        .isEqualTo(1);
  }

  /** The stream broke before the client had the results. */
  @Test
  void operationsThatAreSentAgain_afterTheirCopyWent_areNotDoneAgain() throws Exception {
    TestObjects running = start();
    Engine objects = running.engine();
    Steps steps = new Steps(
        SESSION,
        1,
        0,
        List.of(new Step.Change(new Update.CounterAdd(3)), new Step.Change(new Update.Delete())));
    List<StepResult> results = perform(objects, steps);
    passivate(running);
    assertThat(table.ofObject(OBJECT)).isEmpty();

    assertThat(perform(objects, steps)).isEqualTo(results);
    Steps next = new Steps(SESSION, 3, 2, List.of(new Step.Change(new Update.CounterAdd(4))));
    perform(objects, next);

    assertThat(((GCounter) ((Done) outcome(read(objects, key(0)))).state()).value())
        .isEqualTo(4);
  }

  /** Lets the actors become idle and stop. Without actors, no time needs to pass. */
  private void passivate(TestObjects running) {
    running.settle();
    if (table.ofObject(OBJECT).stream()
        .anyMatch(each -> running.engine().lifeCycle(each.key()) == LifeCycle.ACTIVE)) {
      now.addAndGet(4_000);
      running.passes(Duration.ofSeconds(1));
    }
  }

  private TestObjects start() {
    return new TestObjects(
        KIT,
        TestNodes.settings(activation + FEW),
        new Births(TestNodes.id(1)),
        now::get,
        table,
        replication);
  }

  private static CrdtKey key(int number) {
    return new CrdtKey(OBJECT, "c" + number, CrdtType.GCOUNTER);
  }

  private static List<StepResult> perform(Engine objects, Steps steps) throws Exception {
    CompletableFuture<List<StepResult>> reply = new CompletableFuture<>();
    objects.submit(key(0), new Operation.Perform(steps, reply));
    return reply.get(5, TimeUnit.SECONDS);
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
    join(objects, key, 1);
  }

  private static void join(Engine objects, CrdtKey key, long node) throws Exception {
    CompletableFuture<Void> joined = new CompletableFuture<>();
    ReplicaId replica = new ReplicaId(9, TestNodes.id(node).low(), 1);
    objects.join(
        List.of(new Incoming(key, GCounter.empty().add(replica, 1).state())),
        () -> joined.complete(null));
    joined.get(5, TimeUnit.SECONDS);
  }

  private static Outcome outcome(CompletableFuture<Outcome> reply) throws Exception {
    return reply.get(5, TimeUnit.SECONDS);
  }
}
