package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Reply;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;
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

  private static final class Counting implements ObservedOperations.Observer {
    private int changes;
    private int reads;

    @Override
    public long begins() {
      return UNTIMED;
    }

    @Override
    public void ended(CrdtType type, boolean isChange, String result, int operations) {
      if (isChange) {
        changes += operations;
      } else {
        reads += operations;
      }
    }

    @Override
    public void answered(CrdtType type, boolean isChange, long began) {
      throw new AssertionError("nothing is timed");
    }
  }

  @Test
  void writeOfAPreview_isNoChange() {
    Counting counts = new Counting();
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
    List<BatchStep> steps = List.of(
        new BatchStep(key, new Step.Change(new Update.CounterAdd(1))),
        new BatchStep(key, new Step.Require(new Condition.Preview(List.of()))));

    new ObservedOperations(counts)
        .batch(steps, Reply.to(new CompletableFuture<>()))
        .succeed(new BatchOutcome.Applied(List.of(StepResult.DONE, StepResult.DONE)));

    assertThat(counts.changes).isZero();
    assertThat(counts.reads).isEqualTo(2);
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
