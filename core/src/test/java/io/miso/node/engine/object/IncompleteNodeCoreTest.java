package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that has lost data which it cannot name. */
final class IncompleteNodeCoreTest {
  private static final CrdtKey KEY = counter("outdated");

  private final RecordedReplication replication = new RecordedReplication(false);
  private final Engine engine = new TimedObjects(replication)
      .start("", new ForwardingDurability(Durability.NONE) {
        @Override
        public boolean isIncomplete() {
          return true;
        }
      })
      .way();

  @Test
  void fetchWithoutAnAnswer_refusesTheOperation_andIsRepeated() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    CompletableFuture<StepResult> first = increment();
    replication.asked.remove(0).proceed().unanswered();
    CompletableFuture<StepResult> second = increment();
    replication.asked.remove(0).proceed().run();

    assertThat(done(first))
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            refused -> assertThat(refused.refused().message()).contains("has lost data"));
    assertThat(done(second)).isEqualTo(TestEngine.count(1));
  }

  private CompletableFuture<StepResult> increment() {
    CompletableFuture<StepResult> reply = new CompletableFuture<>();
    engine.submit(KEY, new Operation.Change(new Update.CounterAdd(1), reply));
    return reply;
  }
}
