package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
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
import io.miso.node.operation.Step;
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
}
