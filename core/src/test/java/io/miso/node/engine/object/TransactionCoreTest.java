package io.miso.node.engine.object;

import static io.miso.node.engine.object.LifeCycle.PASSIVATED;
import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.count;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.EWFlag;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;

final class TransactionCoreTest {
  private static final CrdtKey A = counter("a");
  private static final CrdtKey B = counter("b");
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final Update ENABLE = new Update.FlagAssign(true);

  private TestEngine node = new TestEngine("");

  @Test
  void body_readsThenWrites_andSeesItsOwnChanges_whichOthersDoNot() {
    node.join(A, 5);

    long moved = run(tx -> {
      long balance = value(tx, "a");
      tx.update("a", CrdtType.PNCOUNTER, new Update.CounterSubtract(balance));
      add(tx, "b", balance);
      assertThat(node.objects.table().hasContent(B)).isFalse();
      return value(tx, "b");
    });

    assertThat(List.of(moved, node.value(A), node.value(B))).containsExactly(5L, 0L, 5L);
    node.time.passes(200);
    assertThat(node.replication.together)
        .singleElement()
        .satisfies(frame -> assertThat(frame).containsOnlyKeys(A, B));
  }

  @Test
  void discard_undoesEarlierSteps_andLaterOnesCommit() {
    run(tx -> {
      add(tx, "a", 5);
      add(tx, "b", 5);
      tx.discard();
      assertThat(tx.lookup("a")).isEmpty();
      return add(tx, "b", 1);
    });

    assertThat(node.objects.table().here(A)).isNull();
    assertThat(node.value(B)).isOne();
  }

  @Test
  void exceptionInTheBody_discardsEverything_andReachesTheCaller() {
    RuntimeException failure = new IllegalStateException("the body failed");

    assertFails(tx -> {
          add(tx, "a", 5);
          throw failure;
        })
        .isSameAs(failure);

    node.time.passes(200);
    assertThat(node.replication.published).isEmpty();
    assertThat(node.objects.table().here(A)).isNull();
    assertThat(node.objects.table().countObjects("f")).isZero();
    assertThat(done(node.add(A, 1))).isEqualTo(count(1));
  }

  /** Kotlin code and failed class initializers throw such throwables. */
  @Test
  void checkedExceptionOrErrorInTheBody_doesNotStopTheNode() {
    for (Throwable failure : List.of(new IOException("checked"), new Error("not implemented"))) {
      assertFails(tx -> {
            add(tx, "a", 5);
            return TransactionCoreTest.<RuntimeException>raise(failure);
          })
          .isSameAs(failure);
    }
    assertThat(done(node.add(A, 1))).isEqualTo(count(1));
  }

  @SuppressWarnings("unchecked") // the cast hides a checked exception from the compiler
  private static <E extends Throwable> Object raise(Throwable failure) throws E {
    throw (E) failure;
  }

  @Test
  void undeclaredName_failsTheTransaction() {
    assertFails(tx -> tx.lookup("other"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'other'");
    assertFails(tx -> List.of(add(tx, "a", 1), add(tx, "other", 1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(node.value(A)).isZero();
  }

  @Test
  void transaction_isUnusableAfterItsBody() {
    Transaction ended = run(tx -> tx);
    assertThatIllegalStateException().isThrownBy(() -> add(ended, "a", 1));
    assertThatIllegalStateException().isThrownBy(ended::discard);
  }

  @Test
  void name_changesItsType_onlyAfterADeletion() {
    node.increment(A);

    run(tx -> {
      assertRefused(tx.update("a", CrdtType.EW_FLAG, ENABLE), Outcome.Reason.WRONG_TYPE);
      tx.update("a", CrdtType.PNCOUNTER, new Update.Delete());
      assertThat(tx.update("a", CrdtType.EW_FLAG, ENABLE))
          .isNotInstanceOf(StepResult.Refused.class);
      assertRefused(add(tx, "a", 1), Outcome.Reason.WRONG_TYPE);
      return true;
    });

    assertThat(run(tx -> tx.lookup("a")).orElseThrow()).isInstanceOf(EWFlag.class);
    assertRefused(done(node.add(A, 1)), Outcome.Reason.WRONG_TYPE);
  }

  @Test
  void ofTwoConcurrentTypes_theLowerNumberOwnsTheName_untilItIsDeleted() {
    for (boolean flagFirst : List.of(true, false)) {
      node = new TestEngine("");
      CrdtKey flag = new CrdtKey(OBJECT, "a", CrdtType.EW_FLAG);
      node.join(
          flagFirst ? flag : A,
          flagFirst
              ? EWFlag.empty().enable(PEER).state()
              : PNCounter.empty().add(PEER, 5).state());
      node.join(
          flagFirst ? A : flag,
          flagFirst
              ? PNCounter.empty().add(PEER, 5).state()
              : EWFlag.empty().enable(PEER).state());
      assertThat(run(tx -> tx.lookup("a")).orElseThrow()).isInstanceOf(PNCounter.class);
      assertRefused(done(node.change(flag, ENABLE)), Outcome.Reason.WRONG_TYPE);

      node.apply(A, new Update.Delete());
      assertThat(run(tx -> tx.lookup("a")).orElseThrow()).isInstanceOf(EWFlag.class);
      node.apply(flag, new Update.Delete());
      assertThat(run(tx -> tx.lookup("a")).isPresent()).isFalse();
      node.apply(new CrdtKey(OBJECT, "a", CrdtType.GSET), new Update.SetAdd(Value.of("x")));
    }
  }

  @Test
  void crdtLimit_countsUncommittedCreationsAndDeletions() {
    node = new TestEngine("limits.crdts-per-object = 2");
    node.increment(A);

    run(tx -> {
      assertThat(add(tx, "b", 1)).isEqualTo(count(1));
      assertRefused(add(tx, "c", 1), Outcome.Reason.LIMIT);
      tx.update("a", CrdtType.PNCOUNTER, new Update.Delete());
      assertThat(add(tx, "c", 1)).isEqualTo(count(1));
      return true;
    });

    assertRefused(done(node.add(A, 1)), Outcome.Reason.LIMIT);
  }

  @Test
  void crdtLimit_isNotExceeded_byWritingADeletedNameAgain() {
    node = new TestEngine("limits.crdts-per-object = 1");
    node.increment(A);

    assertRefused(
        run(tx -> {
          tx.update("a", CrdtType.PNCOUNTER, new Update.Delete());
          assertThat(add(tx, "a", 2)).isEqualTo(count(2));
          tx.update("a", CrdtType.PNCOUNTER, new Update.Delete());
          assertThat(add(tx, "b", 1)).isEqualTo(count(1));
          return add(tx, "a", 1);
        }),
        Outcome.Reason.LIMIT);
  }

  @Test
  void objectLimit_refusesWrites_butNotReads() {
    node = new TestEngine("limits.objects-per-function = 1");
    node.increment(new CrdtKey(new ObjectKey("f", "other"), "a", CrdtType.PNCOUNTER));

    assertThat(run(tx -> tx.lookup("a")).isPresent()).isFalse();
    assertRefused(run(tx -> add(tx, "a", 1)), Outcome.Reason.LIMIT);
  }

  @Test
  void body_waitsForEvictedAndUnfetchedNames_whichStayInMemory() throws IOException {
    node = TestEngine.withDisk("");
    node.increment(A);
    node.evict(A);
    node.replication.isAlone = false;

    CompletableFuture<Long> sum =
        node.transact(List.of("a", "b"), tx -> value(tx, "a") + value(tx, "b"));
    node.commit();
    node.time.passes(120_000);
    assertThat(sum).isNotDone();
    assertThat(node.engine.lifeCycle(A)).isEqualTo(PASSIVATED);
    assertThat(node.replication.asked)
        .extracting(RecordedReplication.Asked::name)
        .containsExactly("b");
    node.join(B, 5);
    node.replication.asked.get(0).proceed().run();

    assertThat(sum).isCompletedWithValue(6L);
    node.evict(A);
  }

  @Test
  void lookupOfAnAbsentName_fetchesItOnce() {
    node.replication.isAlone = false;
    CompletableFuture<Optional<Crdt<?>>> first = node.transact(List.of("a"), tx -> tx.lookup("a"));
    node.replication.asked.get(0).proceed().run();
    assertThat(done(first)).isEmpty();

    assertThat(node.transact(List.of("a"), tx -> tx.lookup("a").isPresent()))
        .isCompletedWithValue(false);
    assertThat(done(node.add(A, 1))).isEqualTo(count(1));
    assertThat(node.replication.asked).hasSize(1);
  }

  @Test
  void nameThatWasLookedUp_acceptsAnyType_andIsEvictedLater() throws IOException {
    node = TestEngine.withDisk("");
    node.replication.isAlone = false;
    CompletableFuture<Boolean> found =
        node.transact(List.of("a"), tx -> tx.lookup("a").isPresent());
    node.replication.asked.get(0).proceed().run();
    assertThat(found).isCompletedWithValue(false);
    CrdtKey flag = new CrdtKey(OBJECT, "a", CrdtType.EW_FLAG);

    node.apply(flag, ENABLE);

    node.evict(flag);
    assertThat(node.objects.table().here(A)).isNull();
  }

  @Test
  void inModeSync_theResultWaitsForTheCommit() throws IOException {
    node = new TestEngine("", TestEngine.storage(new MemoryDisk().mount(), true));
    CompletableFuture<StepResult> reply = node.transact(NAMES, tx -> add(tx, "a", 1));
    assertThat(reply).isNotDone();
    node.commit();
    assertThat(reply).isCompletedWithValue(count(1));
  }

  @Test
  void missingRights_areFetched_andTheBodyCommitsOnce() {
    CrdtKey stock = new CrdtKey(OBJECT, "b", CrdtType.BOUNDED_COUNTER);
    BoundedCounter theirs = BoundedCounter.empty().increment(PEER, 10).state();
    node.join(stock, theirs);
    node.replication.holdsRightsAnswers = true;

    CompletableFuture<StepResult> reply = node.transact(NAMES, TransactionCoreTest::sell);
    assertThat(reply).isNotDone();
    assertThat(node.value(A)).isZero();
    RecordedReplication.AskedForRights asked = node.replication.askedForRights.get(0);
    RightsQuestion question = asked.question();
    node.join(
        stock,
        theirs.give(PEER, question.asker(), question.era(), question.total()).delta());
    asked.answered().run();

    assertThat(reply).isCompletedWithValue(count(7));
    assertThat(node.value(A)).isOne();
    node.time.passes(10_000);
    assertThat(node.actors()).isZero();
  }

  @Test
  void rightsThatNoPeerGives_refuseTheStep() {
    node.join(
        new CrdtKey(OBJECT, "b", CrdtType.BOUNDED_COUNTER),
        BoundedCounter.empty().increment(PEER, 10).state());

    assertRefused(run(TransactionCoreTest::sell), Outcome.Reason.RIGHTS);

    assertThat(node.value(A)).as("a refused step does not discard the others").isOne();
  }

  @Test
  void batch_reportsItsFirstRefusal_andAppliesNothing() {
    node.increment(B);
    Step enable = new Step.Change(ENABLE);

    BatchOutcome outcome = batch(
        new BatchStep(A, new Step.Change(new Update.CounterAdd(1))),
        new BatchStep(new CrdtKey(OBJECT, "b", CrdtType.EW_FLAG), enable),
        new BatchStep(A, enable));

    assertThat(outcome).isInstanceOfSatisfying(BatchOutcome.Refused.class, refused -> {
      assertThat(refused).isEqualTo(new BatchOutcome.Refused(1, refused.refused()));
      assertThat(refused.refused().reason()).isEqualTo(Outcome.Reason.WRONG_TYPE);
    });
    assertThat(node.value(A)).isZero();
  }

  @Test
  void batch_isApplied_evenIfAValueIsTooLargeToReturn() {
    node.join(A, Long.MAX_VALUE);
    node.join(A, PNCounter.empty().add(new ReplicaId(8, 8, 1), Long.MAX_VALUE).state());

    BatchOutcome outcome = batch(
        new BatchStep(A, new Step.Change(new Update.CounterSubtract(1))),
        new BatchStep(B, new Step.Change(new Update.CounterAdd(2))));

    assertThat(((BatchOutcome.Applied) outcome).results().get(0))
        .isInstanceOfSatisfying(
            StepResult.Refused.class, result -> assertThat(result.applied()).isTrue());
    assertThat(node.value(B)).isEqualTo(2);
  }

  private BatchOutcome batch(BatchStep... steps) {
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    node.engine.batch(OBJECT, List.of(steps), reply);
    return done(reply);
  }

  private <T> T run(Function<Transaction, T> body) {
    return done(node.transact(NAMES, body));
  }

  private AbstractThrowableAssert<?, ?> assertFails(Function<Transaction, Object> body) {
    CompletableFuture<Object> reply = node.transact(NAMES, body);
    return assertThatThrownBy(() -> done(reply))
        .isInstanceOf(CompletionException.class)
        .cause();
  }

  private static StepResult sell(Transaction tx) {
    add(tx, "a", 1);
    return tx.update("b", CrdtType.BOUNDED_COUNTER, new Update.CounterSubtract(3));
  }

  private static StepResult add(Transaction tx, String name, long amount) {
    return tx.update(name, CrdtType.PNCOUNTER, new Update.CounterAdd(amount));
  }

  private static long value(Transaction tx, String name) {
    return ((PNCounter) tx.lookup(name).orElseThrow()).value();
  }

  private static void assertRefused(StepResult result, Outcome.Reason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            refused -> assertThat(refused.refused().reason()).isEqualTo(reason));
  }
}
