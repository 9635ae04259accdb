package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BatchesCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey DELETED = new CrdtKey(OBJECT, "deleted", CrdtType.PNCOUNTER);
  private static final CrdtKey NEW = new CrdtKey(OBJECT, "new", CrdtType.PNCOUNTER);
  private static final CrdtKey LIST = new CrdtKey(OBJECT, "list", CrdtType.LIST);
  private static final CrdtKey SCORES = new CrdtKey(OBJECT, "scores", CrdtType.SORTED_SET);
  private static final CrdtKey MAP = new CrdtKey(OBJECT, "map", CrdtType.OR_MAP);
  private static final Field SET = new Field(Value.of("set"), CrdtType.OR_SET);
  private static final Update POP = new Update.Pop(false);

  /** It takes 100 bytes. */
  private static final Value JOB = Value.of("x".repeat(98));

  private final RecordedReplication replication = new RecordedReplication(false);
  private final SimulatedObjects objects = new SimulatedObjects(
      TestNodes.settings("replication.interval = 0, " + TestEngine.RARELY_ACTIVE),
      new Births(TestNodes.id(1)),
      () -> 0,
      new FunctionUses(() -> 0, 9),
      replication,
      Durability.NONE,
      (delayMs, action) -> {
        if (delayMs == 0) {
          action.run();
        }
      },
      EngineScope.Observer.NOBODY);

  /** Else peers would be asked about one of them and the other in turns, for ever. */
  @Test
  void nameThatIsGone_whilePeersAreAskedAboutAnother_isNotAskedAboutAgain() {
    replication.hasTargets = false;
    objects.update(DELETED, new Update.CounterAdd(1), answered -> {});
    replication.asked.get(0).proceed().run();
    List<CrdtKey> applied = new ArrayList<>();
    Update addition = new Update.CounterAdd(1);
    objects.batch(
        Map.of(DELETED, addition, NEW, addition), (key, state) -> applied.add(key), () -> {});

    objects.update(DELETED, new Update.Delete(), answered -> {});
    assertThat(objects.table().get(DELETED)).as("nobody else had it").isNull();
    replication.asked.get(1).proceed().run();

    assertThat(applied).containsExactlyInAnyOrder(DELETED, NEW);
    assertThat(replication.asked).hasSize(2);
  }

  /** Else whoever is told could not create another type under that name at once. */
  @Test
  void nameThatARefusedBatchTook_isFreeByTheTimeOfItsAnswer() {
    CrdtKey set = new CrdtKey(OBJECT, "new", CrdtType.GSET);
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    List<Outcome> created = new ArrayList<>();
    CompletableFuture<Void> next =
        reply.thenRun(() -> objects.update(set, new Update.SetAdd(Value.of("x")), created::add));
    objects
        .way()
        .batch(
            OBJECT,
            List.of(
                new BatchStep(NEW, new Step.Change(new Update.CounterAdd(5))),
                new BatchStep(set, new Step.Change(new Update.SetAdd(Value.of("x"))))),
            reply);
    replication.asked.get(0).proceed().run();

    assertThat(reply).isCompletedWithValueMatching(BatchOutcome.Refused.class::isInstance);
    assertThat(next).isCompleted();
    assertThat(created).singleElement().isInstanceOf(Outcome.Done.class);
  }

  @Test
  void preview_returnsTheValueAfterEarlierWrites_andAppliesNothing() {
    BatchStep preview = new BatchStep(NEW, new Step.Require(new Condition.Preview(List.of())));
    BatchStep addition = new BatchStep(NEW, new Step.Change(new Update.CounterAdd(5)));
    BatchStep invalid = new BatchStep(NEW, new Step.Change(POP));
    batch(List.of(addition));

    for (int round = 0; round < 2; round++) {
      assertThat(batch(List.of(preview, invalid, addition, preview)))
          .isEqualTo(new BatchOutcome.Applied(List.of(
              new StepResult.Answer(new StepResult.Count(5)),
              StepResult.DONE,
              StepResult.DONE,
              new StepResult.Answer(new StepResult.Count(10)))));
    }
  }

  @Test
  void preview_createsNoBoundedCounter() {
    CrdtKey stock = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);

    assertThat(batch(List.of(
            new BatchStep(stock, new Step.Change(new Update.CounterAdd(5))),
            new BatchStep(stock, new Step.Change(new Update.Spread(Update.Spread.Mode.ONCE))),
            new BatchStep(stock, new Step.Change(new Update.CounterSubtract(9))),
            new BatchStep(stock, new Step.Require(new Condition.Preview(List.of()))))))
        .isInstanceOf(BatchOutcome.Applied.class);

    assertThat(
            batch(List.of(new BatchStep(stock, new Step.Require(new Condition.Absent(List.of()))))))
        .isInstanceOf(BatchOutcome.Applied.class);
  }

  @Test
  void batchWhosePopsExceedTheirLimitTogether_appliesNothing() {
    batch(List.of(
        new BatchStep(LIST, new Step.Change(new Update.Push(JOB, false))),
        new BatchStep(SCORES, new Step.Change(new Update.SetScore(JOB, 1))),
        new BatchStep(MAP, new Step.Change(new Update.MapUpdate(SET, new Update.SetAdd(JOB))))));

    assertThat(batch(pops(299))).isInstanceOfSatisfying(BatchOutcome.Refused.class, step -> {
      assertThat(step.index()).isEqualTo(2);
      assertThat(step.refused().reason()).isEqualTo(Outcome.Reason.LIMIT);
    });
    assertThat(batch(pops(300)))
        .isInstanceOfSatisfying(
            BatchOutcome.Applied.class,
            all ->
                assertThat(all.results()).map(PopLimit::bytes).containsExactly(100L, 100L, 100L));
    assertThat(batch(pops(0)))
        .as("nothing is left to lose")
        .isInstanceOf(BatchOutcome.Applied.class);
  }

  @Test
  void popThatTheTypeLacks_isInvalid() {
    CrdtKey counter = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);

    assertThat(batch(List.of(pop(counter, POP, 0))))
        .isInstanceOfSatisfying(
            BatchOutcome.Refused.class,
            step -> assertThat(step.refused().reason()).isEqualTo(Outcome.Reason.INVALID));
  }

  private static List<BatchStep> pops(long bytes) {
    return List.of(
        pop(LIST, new Update.Lasting(POP, new Update.Expire(500, true)), bytes),
        pop(SCORES, POP, bytes),
        pop(MAP, new Update.MapUpdate(SET, POP), bytes));
  }

  private static BatchStep pop(CrdtKey key, Update update, long bytes) {
    return new BatchStep(key, new PopLimit(bytes, bytes).applyTo(new Step.Change(update)));
  }

  private BatchOutcome batch(List<BatchStep> steps) {
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    objects.way().batch(OBJECT, steps, reply);
    while (!replication.asked.isEmpty()) {
      replication.asked.remove(0).proceed().run();
    }
    assertThat(reply).isCompleted();
    return reply.join();
  }
}
