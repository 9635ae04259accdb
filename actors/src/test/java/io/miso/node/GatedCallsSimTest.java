package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.Update;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.ManualGate;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import io.miso.node.relay.RouterMemory;
import io.miso.node.security.Caller;
import io.miso.node.security.Guard;
import io.miso.node.session.SessionStream;
import io.miso.node.session.Sessions;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.settings.LimitCounts;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls for a function with failover, whose gate the test controls. Node 0 serves it, and node 1 relays. */
final class GatedCallsSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("jobs");
  private static final CrdtKey IDS = new CrdtKey(OBJECT, "ids", CrdtType.PNCOUNTER);
  private static final int COUNTER = io.miso.grpc.session.v1.CrdtType.PNCOUNTER_VALUE;
  private static final Update ADD = new Update.CounterAdd(1);
  private static final CrdtKey QUEUE = new CrdtKey(OBJECT, "queue", CrdtType.LIST);
  private static final Step POP = new Step.Change(new Update.Pop(false));

  /** Two of them fit into a relayed result. */
  private static final Value JOB = Value.of("x".repeat(100_000));

  private static final StepResult POPPED = new StepResult.Element(JOB);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimulatedCluster cluster = SimulatedCluster.of(
      2,
      1,
      Map.of(
          "miso.storage.mode",
          "sync",
          "miso.storage.directory",
          "unused",
          "miso.replication.interval",
          "1 h",
          "miso.replication.max-frame-bytes",
          "256 KiB",
          "miso.limits.stashed-operations",
          20));
  private final ManualGate gate = ManualGate.serve(primaries(0), "jobs", 1);

  @BeforeEach
  void relay() {
    ManualGate.relay(primaries(1), "jobs", 1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Primaries primaries(int node) {
    return cluster.node(node).databaseHost().primaries();
  }

  private NodeOperations on(int node) {
    return cluster.node(node).operations();
  }

  private static List<CompletableFuture<?>> reads(NodeOperations node) {
    return futures(
        node.read(IDS),
        node.lookup(OBJECT, "ids"),
        node.find(OBJECT, "ids"),
        node.list(OBJECT),
        node.names(OBJECT, "", "", 1),
        node.objectIds("jobs", "", "", 1),
        node.objectSizes("jobs", "", 1),
        node.batch(OBJECT, List.of(new BatchStep(IDS, Step.Look.LOOK))));
  }

  private static List<CompletableFuture<?>> writes(NodeOperations node) {
    return futures(
        node.update(IDS, ADD),
        node.change(IDS, ADD),
        node.perform(IDS, new Steps(new SessionId(1, 1), 1, 0, List.of(new Step.Change(ADD)))),
        node.batch(OBJECT, List.of(new BatchStep(IDS, new Step.Change(ADD)))),
        node.expireObject(OBJECT, new Update.Expire(60_000, true), Deadline.NONE),
        node.delete(OBJECT, "ids"),
        node.deleteObject(OBJECT));
  }

  private static List<CompletableFuture<?>> futures(CompletionStage<?>... stages) {
    return Stream.of(stages)
        .<CompletableFuture<?>>map(CompletionStage::toCompletableFuture)
        .toList();
  }

  @Test
  void everyRead_waitsForTheGate_andHasThePrimarysResult() {
    cluster.await(on(0).update(IDS, ADD));
    gate.hold();
    List<CompletableFuture<?>> local = reads(on(0));
    List<CompletableFuture<?>> relayed = reads(on(1));
    cluster.advance(SECOND);

    assertThat(local).noneMatch(CompletableFuture::isDone);
    assertThat(relayed).noneMatch(CompletableFuture::isDone);
    assertThat(on(0).readNow(IDS)).isEmpty();
    assertThatThrownBy(() -> on(1).objects("jobs")).isInstanceOf(UnavailableException.class);
    gate.answer(true);
    for (int i = 0; i < local.size(); i++) {
      Object result = cluster.await(relayed.get(i));
      assertThat(result).isEqualTo(cluster.await(local.get(i)));
    }
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "1, true"})
  void everyWrite_waitsForTheGate_andIsUnconfirmedIfThatFails(int node, boolean opens) {
    gate.hold();
    List<CompletableFuture<?>> writes = writes(on(node));
    cluster.advance(SECOND);
    assertThat(writes).noneMatch(CompletableFuture::isDone);

    gate.answer(opens);
    for (CompletableFuture<?> write : writes) {
      if (opens) {
        cluster.await(write);
      } else {
        assertThatThrownBy(() -> cluster.await(write))
            .hasRootCauseInstanceOf(UnconfirmedException.class);
      }
    }
  }

  @Test
  void syncAndWait_reportTheStandby() {
    assertThat(cluster
            .await(cluster.node(0).databaseHost().deliverWrites(List.of(OBJECT), 2, SECOND))
            .acknowledged())
        .containsExactly(ManualGate.STANDBY);
    assertThat(cluster.await(on(1).deliver(IDS, 0, SECOND)).acknowledged())
        .map(NodeInfo::name)
        .containsExactly("standby", "node-0");

    gate.hold();
    assertThat(cluster.await(on(1).sync(OBJECT, SECOND)).missing())
        .containsExactly(ManualGate.STANDBY);
  }

  @Test
  void boundedCountersAndRelayedTransactions_areRefusedWithTheReason() {
    assertThat(cluster.await(
            on(1).update(new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER), ADD)))
        .asString()
        .contains("INVALID", "would lose the rights");
    assertThatThrownBy(() -> cluster.await(
            on(1).transact(OBJECT, List.of("ids"), transaction -> transaction.lookup("ids"))))
        .hasMessageContaining("cannot be relayed");
  }

  @Test
  void waitForAPrimary_hasALimitAndDeadlines() {
    ManualGate.suspend(primaries(1), "jobs", 1, Route.Kind.WAITING);
    var impatient = on(1).update(IDS, ADD, cluster.deadline(1, SECOND));
    var waiting = Stream.generate(() -> on(1).update(IDS, ADD)).limit(20).toList();

    assertThat(cluster.await(waiting.get(19))).asString().contains("BUSY", "stashed-operations");
    assertThat(cluster.await(impatient)).asString().contains("LATE");
    assertThat(cluster.await(waiting.get(0)))
        .asString()
        .contains("UNAVAILABLE", "it is failing over");
    assertThat(ClusterCalls.counter(cluster, cluster.node(0), IDS)).isZero();
  }

  @Test
  void stateThatIsTooLargeToRelay_stillAnswersQuestions() {
    CrdtKey set = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
    IntStream.range(0, 15)
        .mapToObj(i -> on(1).change(set, new Update.SetAdd(Value.of(i + "x".repeat(100_000)))))
        .toList()
        .forEach(cluster::await);

    assertThat(cluster.await(on(1)
            .perform(
                set, List.of(new Step.Ask(new Question(List.of(), new Question.Count()))), null)))
        .containsExactly(new StepResult.Answer(new StepResult.Count(15)));
    assertThatThrownBy(() -> cluster.await(on(1).read(set)))
        .hasMessageContaining("too large to relay");
  }

  @Test
  void primaryThatIsShortOfMemory_refusesALargeRead_butReturnsAPoppedElement() {
    CrdtKey list = new CrdtKey(OBJECT, "list", CrdtType.LIST);
    Value job = Value.of("x".repeat(10_000));
    cluster.await(on(1).change(list, new Update.Push(job, false)));
    gate.hold();
    var read = on(1).read(list);
    var pop = on(1).change(list, new Update.Pop(false));
    cluster.advance(SECOND);

    RouterMemory.fill(host(0).lives().current().router());
    gate.answer(true);

    assertThatThrownBy(() -> cluster.await(read)).hasMessageContaining("too large to relay");
    assertThat(cluster.await(pop)).isEqualTo(new StepResult.Element(job));
  }

  private void pushJobs(int count) {
    for (int i = 0; i < count; i++) {
      cluster.await(on(1).change(QUEUE, new Update.Push(JOB, false)));
    }
  }

  private static void assertOverLimit(StepResult result) {
    assertThat(result).isInstanceOfSatisfying(StepResult.Refused.class, step -> {
      assertThat(step.refused().reason()).isEqualTo(Outcome.Reason.LIMIT);
      assertThat(step.applied()).isFalse();
    });
  }

  @Test
  void batchThatPopsMoreThanCanBeRelayed_appliesNothing() {
    pushJobs(3);
    BatchStep pop = new BatchStep(QUEUE, POP);

    assertThat(cluster.await(on(1).batch(OBJECT, List.of(pop, pop, pop))))
        .isInstanceOf(BatchOutcome.Refused.class);
    assertThat(cluster.await(on(0).batch(OBJECT, List.of(pop, pop, pop))))
        .isEqualTo(new BatchOutcome.Applied(List.of(POPPED, POPPED, POPPED)));
  }

  @Test
  void popsThatTravelTogether_areRefusedOnceTheResultIsFull() {
    pushJobs(3);

    List<StepResult> results =
        cluster.await(on(1).perform(QUEUE, Collections.nCopies(300, POP), null));

    assertThat(results).startsWith(POPPED, POPPED);
    assertThat(results.subList(2, 300)).allSatisfy(GatedCallsSimTest::assertOverLimit);
    assertThat(cluster.await(on(1).perform(QUEUE, List.of(POP, POP), null)))
        .containsExactly(POPPED, new StepResult.Element(null));
  }

  @Test
  void readThatCannotBeRelayedWithPops_failsAlone() {
    pushJobs(2);
    List<BatchStep> steps = List.of(
        new BatchStep(QUEUE, new Step.Ask(Question.WHOLE)),
        new BatchStep(QUEUE, POP),
        new BatchStep(QUEUE, POP),
        new BatchStep(IDS, new Step.Change(ADD)));

    var applied = (BatchOutcome.Applied) cluster.await(on(1).batch(OBJECT, steps));

    assertOverLimit(applied.results().get(0));
    assertThat(applied.results()).endsWith(POPPED, POPPED, new StepResult.Count(1));
  }

  @Test
  void leavingNode_sendsItsChanges_whileARelayedWriteIsStuck() {
    CrdtKey other = new CrdtKey(ObjectKey.defaultOf("other"), "n", CrdtType.PNCOUNTER);
    ClusterCalls.everybodyReads(cluster, other);
    cluster.await(on(1).update(other, ADD));
    cluster.await(on(1).sync(other.object(), SECOND));
    cluster.await(on(1).update(other, ADD));
    gate.hold();
    SimulatedDatabaseHost leaving = host(1);
    var stuck = leaving.operations().update(IDS, ADD);
    cluster.advance(SECOND);
    assertThat(ClusterCalls.counter(cluster, cluster.node(0), other)).isEqualTo(1);

    var drained = cluster.call(new Farewell(leaving.lives(), leaving.operations())::drained);
    cluster.advance(SECOND);

    assertThat(ClusterCalls.counter(cluster, cluster.node(0), other)).isEqualTo(2);
    assertThat(drained).isNotDone();
    gate.answer(true);
    cluster.await(drained);
    assertThat(stuck).isCompleted();
  }

  private SimulatedDatabaseHost host(int node) {
    return (SimulatedDatabaseHost) cluster.node(node).databaseHost();
  }

  @Test
  void watchOfTheOwnCopy_endsWhenTheFunctionGetsFailover() {
    Watched watch =
        on(1).watch(ObjectKey.defaultOf("other"), new WatchedNames.Everything(), () -> {});
    ManualGate.relay(primaries(1), "other", 1);
    cluster.advance(SECOND);

    assertThat(watch.failure()).hasMessageContaining("start the watch again");
  }

  @Test
  void session_resumesOnlyIfThisNodeRecognizesItsResentWrites() {
    Sessions first = sessions(1);
    Sessions restarted = sessions(2);

    assertThat(resumes(first, first, "jobs", true)).isTrue();
    assertThat(resumes(first, first, "jobs", false)).isFalse();
    assertThat(resumes(first, restarted, "jobs", true)).isFalse();
    assertThat(resumes(first, restarted, "other", true)).isTrue();
  }

  @Test
  void sessionOnAManualPrimary_survivesARestart_unlessThePrimaryWasElsewhereMeanwhile() {
    Sessions first = sessions(1);
    Sessions restarted = sessions(2);
    setPrimary("node-0");
    assertThat(resumes(first, restarted, "manual", true)).isTrue();
    assertThat(resumes(first, first, "manual", false)).isTrue();
    Hello.Builder hello =
        Hello.newBuilder().setProtocolVersion(1).setFunction("manual").setSequence(true);
    hello.setResume(greet(first, hello).getToken());

    setPrimary("node-1");
    assertThat(resumes(first, restarted, "manual", true)).isFalse();
    setPrimary("node-0");
    assertThat(greet(restarted, hello).getResumed()).isFalse();
    setPrimary("");
    assertThat(resumes(first, restarted, "manual", true)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void resentWrites_runOnce_ifThePrimaryChangesAfterTheResumption(
      boolean hasSequence, boolean isReachable) {
    setPrimary("node-0");
    Hello.Builder hello =
        Hello.newBuilder().setProtocolVersion(1).setFunction("manual").setSequence(hasSequence);
    SessionStream first = open(sessions(1), hello);
    hello.setResume(welcome(first).getToken());
    List<ServerFrame> results = addTwiceAndDelete(first, hasSequence);
    SessionStream resumed = open(sessions(2), hello);
    assertThat(welcome(resumed).getResumed()).isTrue();

    setPrimary("node-1");
    if (!isReachable) {
      cluster.advance(SECOND);
      cluster.network().isolate(cluster.node(1));
      cluster.advance(SECOND.multipliedBy(20));
    }

    assertThat(addTwiceAndDelete(resumed, hasSequence)).isEqualTo(results);
    CrdtKey counter = new CrdtKey(ObjectKey.defaultOf("manual"), "n", CrdtType.PNCOUNTER);
    assertThat(ClusterCalls.counter(cluster, cluster.node(1), counter)).isEqualTo(2);
  }

  @Test
  void sessionWithoutASequence_doesNotResume_whileItsWriteWaitsForThePrimary() {
    setPrimary("node-0");
    Sessions sessions = sessions(1);
    Hello.Builder hello = Hello.newBuilder().setProtocolVersion(1).setFunction("manual");
    SessionStream first = open(sessions, hello);
    hello.setResume(welcome(first).getToken());

    // On the actors' thread, so that the write cannot finish before the second handshake.
    Welcome duringTheWrite = cluster.call(() -> {
      first.take(addition(false));
      return greet(sessions, hello);
    });

    assertThat(duringTheWrite.getResumed()).isFalse();
    cluster.advance(SECOND);
    assertThat(greet(sessions, hello).getResumed()).isTrue();
  }

  private static ClientFrame addition(boolean hasSequence) {
    Operations.Builder operations = Operations.newBuilder();
    Group.Builder group = operations.addGroupsBuilder().setFirst(1).addAdditions(1);
    if (hasSequence) {
      group.setName("n").setTypeValue(COUNTER);
    } else {
      operations.addReferencesBuilder().getNameBuilder().setName("n").setTypeValue(COUNTER);
    }
    return ClientFrame.newBuilder().setOperations(operations).build();
  }

  /** Sends an operation, a batch and a deletion, and returns their answers. */
  private List<ServerFrame> addTwiceAndDelete(SessionStream stream, boolean hasSequence) {
    ClientFrame.Builder batch = ClientFrame.newBuilder();
    for (String name : List.of("n", "doomed")) {
      batch
          .getRequestBuilder()
          .setNumber(1)
          .getBatchBuilder()
          .addOperationsBuilder()
          .setName(name)
          .setTypeValue(COUNTER)
          .getOperationBuilder()
          .setAdd(1);
    }
    ClientFrame.Builder deletion = ClientFrame.newBuilder();
    deletion.getRequestBuilder().setNumber(2).getDeleteNameBuilder().setName("doomed");
    List<ServerFrame> answers = new ArrayList<>();
    for (ClientFrame frame : List.of(addition(hasSequence), batch.build(), deletion.build())) {
      // A stream is not thread-safe, and the actors' thread delivers its answers.
      cluster.call(() -> {
        stream.take(frame);
        return stream;
      });
      cluster.advance(SECOND);
      answers.add(Objects.requireNonNull(stream.next()));
    }
    return answers;
  }

  private void setPrimary(String node) {
    cluster.advanceUntil(SECOND.multipliedBy(5), () -> false);
    cluster.await(cluster
        .node(0)
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction("manual")
            .setNode(node)
            .setTimeoutMs(10_000)
            .build()));
  }

  private Sessions sessions(long incarnation) {
    SimulatedNode node = cluster.node(0);
    SessionsOnDisk keepsAll = new SessionsOnDisk() {
      @Override
      public LongSupplier commit() {
        return () -> 1;
      }

      @Override
      public boolean goOn(long earlier, long commit) {
        return true;
      }

      @Override
      public void areOver(long commit) {}

      @Override
      public boolean endEarlier() {
        return false;
      }
    };
    return new Sessions(
        node::id,
        incarnation,
        "",
        node.settings(),
        on(0),
        Guard.open(),
        node.clock(),
        new Random(incarnation)::nextLong,
        keepsAll,
        host(0).lives().current().router()::recordingEpoch,
        new LimitCounts());
  }

  private static boolean resumes(
      Sessions before, Sessions after, String function, boolean hasSequence) {
    Hello.Builder hello =
        Hello.newBuilder().setProtocolVersion(1).setFunction(function).setSequence(hasSequence);
    return greet(after, hello.setResume(greet(before, hello).getToken())).getResumed();
  }

  private static Welcome greet(Sessions sessions, Hello.Builder hello) {
    return welcome(open(sessions, hello));
  }

  private static SessionStream open(Sessions sessions, Hello.Builder hello) {
    SessionStream stream = new SessionStream(sessions, Caller.OPERATOR, Runnable::run);
    stream.take(ClientFrame.newBuilder().setHello(hello).build());
    return stream;
  }

  private static Welcome welcome(SessionStream stream) {
    return Objects.requireNonNull(stream.next()).getWelcome();
  }
}
