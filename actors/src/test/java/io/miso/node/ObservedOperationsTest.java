package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Reply;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ObservedOperationsTest {
  private static final class Failing implements ObservedOperations.Observer {
    @Override
    public long begins() {
      return 1;
    }

    @Override
    public void ended(CrdtType type, boolean isChange, String result, int operations) {
      throw new IllegalStateException("a registry that takes no meter");
    }

    @Override
    public void answered(CrdtType type, boolean isChange, long began) {
      throw new IllegalStateException("a registry that takes no meter");
    }
  }

  @Test
  void operation_isAnswered_whateverBecomesOfItsMeasurement() {
    ObservedOperations observed = new ObservedOperations(new Failing());
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    Reply<Outcome> observing = observed.one(
        new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER),
        true,
        Reply.to(reply));
    Outcome answer = new Outcome.Refused(Reason.UNAVAILABLE, "", "this node is leaving");

    observing.succeed(answer);

    assertThat(reply).isCompletedWithValue(answer);
  }
}
