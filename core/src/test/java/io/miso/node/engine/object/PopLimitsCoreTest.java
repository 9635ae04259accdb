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
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PopLimitsCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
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
