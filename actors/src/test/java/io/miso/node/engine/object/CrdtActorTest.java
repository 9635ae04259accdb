package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.ExpectedLog;
import io.miso.node.TestNodes;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** One CRDT on real event loops, both active and passivated. */
@ParameterizedClass
@ValueSource(ints = {1, 64})
final class CrdtActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** Long enough for one sweep and one check for idle actors. */
  private static final Duration SWEEP = Duration.ofSeconds(10);

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final NodeId PEER = TestNodes.id(2);
  private static final ReplicaId ELSEWHERE = new ReplicaId(9, 9, 1);

  private final RecordedReplication replication = new RecordedReplication(false);
  private final CrdtTable table = new CrdtTable();
  private final Births births = new Births(TestNodes.id(1));
  private final AtomicLong now = new AtomicLong();
  private final String activation;

  CrdtActorTest(int activateAfter) {
    this.activation = "engine.activate-after = " + activateAfter + "\n";
  }

  @Test
  void changesThatKeepComing_areSentOncePerInterval() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    for (int i = 1; i <= 40; i++) {
      counter.add(1);
      counter.objects.passes(Duration.ofMillis(50));
      assertThat(replication.published).hasSize(i / 4);
    }
    assertThat(joined()).isEqualTo(counter.state());
  }

  @Test
  void firstChange_startsTheTimer_andLaterOnesDoNotDelayIt() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(1);
    counter.objects.passes(Duration.ofMillis(199));
    counter.add(1);
    counter.settled();
    assertThat(replication.published).isEmpty();

    counter.objects.passes(Duration.ofMillis(1));

    assertThat(replication.published).containsExactly(counter.state());
  }

  @Test
  void nothingChanged_nothingIsSent() throws Exception {
    Running flag = start(CrdtType.EW_FLAG, true, "");
    flag.done(new Update.FlagAssign(false));
    flag.done(new Update.Delete());

    flag.objects.passes(INTERVAL.multipliedBy(3));

    assertThat(replication.published).isEmpty();
    assertThat(replication.held).isEmpty();
  }

  @Test
  void intervalZero_sendsOnceForTheOperationsThatWaitTogether() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "replication.interval = 0");
    CompletableFuture<Outcome> first = counter.tell(new Update.CounterAdd(1));
    CompletableFuture<Outcome> second = counter.tell(new Update.CounterAdd(2));
    counter.fetched();
    outcome(first);
    outcome(second);
    counter.settled();
    assertThat(replication.published).containsExactly(counter.state());

    counter.add(3);
    counter.settled();

    assertThat(replication.published).hasSize(2);
  }

  @Test
  void intervalThatIsChanged_sendsWhatWaitsForTheEndOfTheOldOne() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(1);
    counter.engine.intervalChanged(counter.key);
    counter.settled();

    assertThat(replication.published).containsExactly(counter.state());
    counter.objects.passes(INTERVAL);
    assertThat(replication.published).hasSize(1);
  }

  @Test
  void flush_sendsNow_andTheIntervalBeginsAnew() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(1);
    counter.flush();
    assertThat(replication.published).hasSize(1);

    counter.objects.passes(INTERVAL);
    assertThat(replication.published).hasSize(1);
    counter.add(1);
    counter.objects.passes(INTERVAL);
    assertThat(replication.published).hasSize(2);
  }

  @Test
  void whatPeersSent_isNotSentOn() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.join(PNCounter.empty().add(ELSEWHERE, 5).state());

    counter.objects.passes(INTERVAL);
    counter.flush();

    assertThat(counter.value()).isEqualTo(5);
    assertThat(replication.published).isEmpty();
    assertThat(replication.held).containsExactly("f");
  }

  @Test
  void unrestoredCopy_asksOnce_andAnswersInOrderOnceRestored() throws Exception {
    Running set = start(CrdtType.GSET, false, "");
    List<CompletableFuture<Outcome>> replies = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      replies.add(set.tell(new Update.SetAdd(Value.of(i))));
    }
    set.join(GSet.empty().add(ELSEWHERE, Value.of(99)).state());
    assertThat(replies).noneMatch(CompletableFuture::isDone);
    assertThat(replication.asked).hasSize(1);

    set.fetched();

    for (int i = 0; i < 5; i++) {
      GSet after = (GSet) ((Done) outcome(replies.get(i))).state();
      assertThat(after.size()).isEqualTo(i + 2);
    }
  }

  @Test
  void operationsBeyondTheStash_areRefused_andThoseInItAreAnswered() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "limits.stashed-operations = 2");
    CompletableFuture<Outcome> first = counter.tell(new Update.CounterAdd(1));
    CompletableFuture<Outcome> second = counter.tell(new Update.CounterAdd(1));

    Refused beyond = refused(counter.tell(new Update.CounterAdd(1)));
    assertThat(beyond.reason()).isEqualTo(Reason.BUSY);
    assertThat(beyond.message())
        .contains("2 operations are waiting", "(setting miso.limits.stashed-operations)");

    counter.fetched();
    assertThat(outcome(first)).isInstanceOf(Done.class);
    assertThat(((PNCounter) ((Done) outcome(second)).state()).value()).isEqualTo(2);
  }

  @Test
  void operationsComeToAfterTheirDeadline_areRefused_andChangeNothing() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(1);
    Deadline past = new Deadline(Long.MIN_VALUE);
    CompletableFuture<Outcome> add = new CompletableFuture<>();
    CompletableFuture<Outcome> read = new CompletableFuture<>();

    counter.engine.submit(counter.key, new Operation.Apply(new Update.CounterAdd(5), past, add));
    counter.engine.submit(counter.key, new Operation.Read(past, read));

    assertThat(refused(add).reason()).isEqualTo(Reason.LATE);
    assertThat(refused(read).reason()).isEqualTo(Reason.LATE);
    assertThat(counter.value()).isEqualTo(1);
  }

  @Test
  void stateThatComesAfterTheRestore_isJoined() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "");
    CompletableFuture<Outcome> add = counter.tell(new Update.CounterAdd(1));
    counter.fetched();
    outcome(add);

    counter.join(PNCounter.empty().add(ELSEWHERE, 41).state());

    assertThat(counter.value()).isEqualTo(42);
  }

  @Test
  void copyWhoseFunctionEndedHere_asksAgain() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(1);
    replication.isAlone = false;
    counter.engine.unrestore("f");
    CompletableFuture<Outcome> read = counter.read();
    counter.flush();

    assertThat(read).isNotDone();
    assertThat(replication.asked).hasSize(1);
    counter.fetched();
    assertThat(outcome(read)).isInstanceOf(Done.class);
  }

  @Test
  void failedJoin_keepsAndSendsWhatWasAcknowledged() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(7);

    counter.fail();
    counter.settled();

    assertThat(counter.value()).isEqualTo(7);
    counter.objects.passes(INTERVAL);
    assertThat(joined()).isEqualTo(counter.state());
    counter.add(1);
    assertThat(counter.value()).isEqualTo(8);
  }

  @Test
  void failedJoin_sendsTheWholeState_withWhatWasJoined() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(7);
    counter.join(PNCounter.empty().add(ELSEWHERE, 5).state());
    counter.flush();
    assertThat(joined()).isNotEqualTo(counter.state());

    counter.fail();
    counter.flush();

    assertThat(joined()).isEqualTo(counter.state());
  }

  @Test
  void failedJoin_leavesWaitingOperationsToTheirFetch() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "");
    CompletableFuture<Outcome> waiting = counter.tell(new Update.CounterAdd(1));

    counter.fail();

    CompletableFuture<Outcome> next = counter.tell(new Update.CounterAdd(1));
    counter.fetched();
    assertThat(outcome(waiting)).isInstanceOf(Done.class);
    assertThat(outcome(next)).isInstanceOf(Done.class);
    assertThat(counter.value()).isEqualTo(2);
  }

  @Test
  void operationWithABug_fails_andTheStateStaysAndIsResent() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(7);
    counter.flush();
    replication.published.clear();
    Buggy buggy = new Buggy(new CompletableFuture<>());

    ExpectedLog.of(() -> counter.engine.submit(counter.key, buggy), "this is a bug");

    assertThat(buggy.reply())
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
    counter.objects.passes(INTERVAL);
    assertThat(replication.published).containsExactly(counter.state());
    counter.add(1);
    assertThat(counter.value()).isEqualTo(8);
  }

  @Test
  void stop_answersWhoeverWaited() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "");
    CompletableFuture<Outcome> waiting = counter.tell(new Update.CounterAdd(1));

    counter.join(PNCounter.empty());
    KIT.stop(counter.objects.guardian());

    assertThat(refused(waiting).reason()).isEqualTo(Reason.UNAVAILABLE);
    assertThat(refused(counter.tell(new Update.CounterAdd(1))).reason())
        .isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void updateOfAnotherType_isRefused_andHarmsNothing() throws Exception {
    Running counter = start(CrdtType.GCOUNTER, true, "");
    counter.add(1);

    assertThat(refused(counter.tell(new Update.CounterSubtract(1))).reason())
        .isEqualTo(Reason.INVALID);
    assertThat(refused(counter.tell(new Update.SetAdd(Value.of(1)))).reason())
        .isEqualTo(Reason.INVALID);
    assertThat(counter.owner()).contains(CrdtType.GCOUNTER);
  }

  @Test
  void secondTypeUnderAName_isRefused_untilTheFirstIsDeleted() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    Running set = counter.as(CrdtType.OR_SET);
    counter.add(1);

    Refused refused = refused(set.tell(new Update.SetAdd(Value.of(1))));
    assertThat(refused.reason()).isEqualTo(Reason.WRONG_TYPE);
    assertThat(refused.message()).isEqualTo("'name' is of type PNCounter, not ORSet");
    assertThat(refused(set.read()).reason()).isEqualTo(Reason.WRONG_TYPE);

    counter.done(new Update.Delete());
    set.done(new Update.SetAdd(Value.of(1)));
    assertThat(refused(counter.tell(new Update.CounterAdd(1))).reason())
        .isEqualTo(Reason.WRONG_TYPE);
  }

  @Test
  void twoTypesThatMeet_theLowerNumberAnswers_andDeletionTakesBoth() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    Running set = counter.as(CrdtType.OR_SET);
    counter.add(1);
    ExpectedLog.of(
        () -> set.join(ORSet.empty().add(ELSEWHERE, Value.of(1)).state()),
        "'name' of function 'f', its default object was created concurrently on different nodes as ORSet and PNCounter. Every node serves operations on the ORSet");

    assertThat(refused(counter.tell(new Update.CounterAdd(1))).reason())
        .isEqualTo(Reason.WRONG_TYPE);
    set.done(new Update.SetAdd(Value.of(2)));
    counter.done(new Update.Delete());
    set.done(new Update.Delete());

    assertThat(counter.owner()).isEmpty();
  }

  @Test
  void deletionOfAnUnrestoredCopy_waitsForWhatPeersHold() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, false, "");
    CompletableFuture<Outcome> deletion = counter.tell(new Update.Delete());
    PNCounter theirs = PNCounter.empty().add(ELSEWHERE, 5).state();
    counter.join(theirs);
    counter.fetched();
    outcome(deletion);
    counter.flush();

    assertThat(counter.value()).isZero();
    assertThat(((PNCounter) joined()).join(theirs).value()).isZero();
  }

  @Test
  void foreignEventOfTheOwnReplicaId_leadsToAFreshBirth() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(3);
    ReplicaId first = counter.replica();
    PNCounter foreign = PNCounter.empty().add(first, 10).state();
    ExpectedLog.of(() -> counter.join(foreign), "that this node did not write");

    counter.add(1);

    assertThat(counter.replica()).isNotEqualTo(first);
    assertThat(counter.value()).isEqualTo(11);
  }

  /** As two nodes do that live under one node id. */
  @Test
  void copiesThatCountedTheSameBirths_writeUnderOtherIds_onceTheyAreRenewed() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(3);
    ReplicaId shared = counter.replica();
    PNCounter other = PNCounter.empty().add(shared, 3).state();
    births.renew(TestNodes.id(77));

    counter.add(1);
    counter.add(1);

    assertThat(counter.replica()).isEqualTo(new ReplicaId(0, 77, 2));
    assertThat(((PNCounter) counter.state())
            .join(other.add(new ReplicaId(0, 78, 1), 4).state())
            .value())
        .as("nothing written since is lost in the other's")
        .isEqualTo(9);
  }

  @Test
  void ownEventThatComesBack_keepsTheReplicaId() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(3);
    ReplicaId first = counter.replica();
    counter.join(counter.state());

    counter.add(1);

    assertThat(counter.replica()).isEqualTo(first);
  }

  @Test
  void overflow_isRefused_andTheStateStands() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    counter.add(Long.MAX_VALUE);

    assertThat(refused(counter.tell(new Update.CounterAdd(1))).reason())
        .isEqualTo(Reason.OUT_OF_RANGE);
    assertThat(counter.value()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void refusedFirstWrite_doesNotTakeTheName() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");

    assertThat(refused(counter.tell(new Update.CounterAdd(0))).reason()).isEqualTo(Reason.INVALID);

    assertThat(counter.owner()).isEmpty();
  }

  @Test
  void acknowledgedWrite_isInThePublishedState() throws Exception {
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    for (int i = 1; i <= 100; i++) {
      counter.add(1);
      assertThat(counter.handle().readable(() -> 0))
          .hasValueSatisfying(s -> assertThat(((PNCounter) s).value()).isPositive());
    }
    assertThat(counter.value()).isEqualTo(100);
  }

  private Crdt<?> joined() {
    return replication.published.stream().reduce(Crdt::join).orElseThrow();
  }

  @Test
  void tombstone_needsNoActor_andCanBeWrittenAgain() throws Exception {
    replication.holders = new Holders(true, List.of(PEER), List.of(PEER));
    Running counter = start(CrdtType.PNCOUNTER, true, "");
    for (int i = 0; i < 64; i++) {
      counter.add(1);
    }
    counter.flush();
    counter.handle().share();
    counter.objects.passes(SWEEP);
    assertThat(counter.lifeCycle()).isEqualTo(LifeCycle.ACTIVE);

    counter.done(new Update.Delete());
    counter.flush();
    now.addAndGet(60_000);
    counter.objects.passes(SWEEP);
    counter.objects.passes(SWEEP);

    assertThat(counter.lifeCycle()).isEqualTo(LifeCycle.TOMBSTONE);
    counter.add(1);
    assertThat(counter.value()).isEqualTo(1);
  }

  /** @param alone false if the first operation has to wait for {@link Running#fetched} */
  private Running start(CrdtType type, boolean alone, String changedSettings) {
    replication.isAlone = alone;
    NodeSettings settings = TestNodes.settings(activation + changedSettings);
    return new Running(new TestObjects(KIT, settings, births, now::get, table, replication), type);
  }

  private static Outcome outcome(CompletableFuture<Outcome> reply) throws Exception {
    return reply.get(20, TimeUnit.SECONDS);
  }

  private static Refused refused(CompletableFuture<Outcome> reply) throws Exception {
    return (Refused) outcome(reply);
  }

  private record Buggy(CompletableFuture<Outcome> reply) implements Operation {
    @Override
    public void fail(RuntimeException bug) {
      reply.completeExceptionally(bug);
    }

    @Override
    public List<Update> updates() {
      return List.of();
    }

    @Override
    public void refuse(Refused refused) {
      reply.complete(refused);
    }

    @Override
    public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
      throw new IllegalStateException("broken");
    }
  }

  private final class Running {
    private final TestObjects objects;
    private final Engine engine;
    private final CrdtKey key;

    private Running(TestObjects objects, CrdtType type) {
      this.objects = objects;
      this.engine = objects.engine();
      this.key = new CrdtKey(OBJECT, "name", type);
    }

    /** Returns the CRDT of another type under the same name. */
    Running as(CrdtType type) {
      return new Running(objects, type);
    }

    CompletableFuture<Outcome> tell(Update update) {
      CompletableFuture<Outcome> reply = new CompletableFuture<>();
      engine.submit(key, new Operation.Apply(update, Deadline.NONE, reply));
      return reply;
    }

    CompletableFuture<Outcome> read() {
      CompletableFuture<Outcome> reply = new CompletableFuture<>();
      engine.submit(key, new Operation.Read(Deadline.NONE, reply));
      return reply;
    }

    void done(Update update) throws Exception {
      assertThat(outcome(tell(update))).isInstanceOf(Done.class);
    }

    void add(long amount) throws Exception {
      done(new Update.CounterAdd(amount));
    }

    void join(Crdt<?> state) throws Exception {
      CompletableFuture<Void> joined = new CompletableFuture<>();
      engine.join(List.of(new Incoming(key, state)), () -> joined.complete(null));
      joined.get(20, TimeUnit.SECONDS);
    }

    void flush() throws Exception {
      CompletableFuture<Void> flushed = new CompletableFuture<>();
      engine.flush(OBJECT, key, () -> flushed.complete(null));
      flushed.get(20, TimeUnit.SECONDS);
    }

    /** Ends the initial fetch, which must be the only one. */
    void fetched() {
      settled();
      assertThat(replication.asked).hasSize(1);
      replication.asked.get(0).proceed().run();
    }

    void settled() {
      objects.settle();
    }

    /** Joins a state of another type, which is a bug. */
    void fail() throws Exception {
      ExpectedLog.of(
          () -> engine.join(List.of(new Incoming(key, GSet.empty())), () -> {}), "this is a bug");
    }

    Optional<CrdtType> owner() throws Exception {
      CompletableFuture<Optional<CrdtType>> reply = new CompletableFuture<>();
      engine.transact(
          OBJECT,
          List.of(key.name()),
          false,
          null,
          transaction -> transaction.lookup(key.name()).map(Crdt::type),
          reply);
      return reply.get(20, TimeUnit.SECONDS);
    }

    LifeCycle lifeCycle() {
      settled();
      return engine.lifeCycle(key);
    }

    CrdtHandle handle() {
      return Objects.requireNonNull(table.here(key));
    }

    Crdt<?> state() {
      return handle().published().state();
    }

    long value() {
      return ((PNCounter) state()).value();
    }

    ReplicaId replica() {
      return Objects.requireNonNull(handle().published().replica());
    }
  }
}
