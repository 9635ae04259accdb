package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Runs the manual's example of a transaction. */
final class GuideTransactionExampleTest {

  @Test
  void transaction_movesAnAmountOnlyWhileThereIsEnough() {
    try (MisoNode node = MisoNode.start(GuideExamplesTest.settings())) {
      CrdtKey free = new CrdtKey(ObjectKey.of("bank", "account-17"), "free", CrdtType.PNCOUNTER);
      node.operations().add(free, 7).toCompletableFuture().join();

      assertThat(List.of(move(node), move(node))).containsExactly(true, false);
    }
  }

  private static boolean move(MisoNode node) {
    ObjectKey account = ObjectKey.of("bank", "account-17");
    CompletionStage<Boolean> moved = node.operations()
        .transact(account, List.of("free", "held"), tx -> {
          long free =
              tx.lookup("free").map(state -> ((PNCounter) state).value()).orElse(0L);
          if (free < 5) {
            return false;
          }
          if (tx.update("free", CrdtType.PNCOUNTER, new Update.CounterSubtract(5))
                  instanceof StepResult.Refused
              || tx.update("held", CrdtType.PNCOUNTER, new Update.CounterAdd(5))
                  instanceof StepResult.Refused) {
            tx.discard();
            return false;
          }
          return true;
        });
    return moved.toCompletableFuture().join();
  }
}
