package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BallotCoreTest {
  private static final Refused NO = new Refused(Reason.INVALID, "value", "no");

  private final CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
  private final List<String> told = new ArrayList<>();
  private final Ballot ballot = new Ballot(3, 2, reply, () -> told.add("again"), Runnable::run);

  @Test
  void allAgree_answerComesOnceAllHaveApplied() {
    ballot.vote(List.of(0, 2), List.of(count(1), count(3)), applies -> told.add("a " + applies));
    assertThat(told).isEmpty();
    ballot.vote(List.of(1), List.of(count(2)), applies -> told.add("b " + applies));
    assertThat(told).containsExactly("a true", "b true");
    ballot.applied();
    assertThat(reply).isNotDone();
    ballot.applied();

    assertThat(reply)
        .isCompletedWithValue(new BatchOutcome.Applied(List.of(count(1), count(2), count(3))));
  }

  @Test
  void oneRefuses_nobodyApplies_andTheFirstRefusalIsTold() {
    ballot.vote(
        List.of(0, 2),
        List.of(count(1), StepResult.of(new Refused(Reason.LIMIT, "", "later"))),
        applies -> told.add("a " + applies));
    ballot.vote(List.of(1), List.of(StepResult.of(NO)), applies -> told.add("b " + applies));

    assertThat(told).containsExactly("a false", "b false");
    assertThat(reply).isCompletedWithValue(new BatchOutcome.Refused(1, NO));
  }

  @Test
  void changeWhoseValueCannotBeTold_isNoRefusal() {
    StepResult untold = new StepResult.Refused(NO, true);
    ballot.vote(List.of(0, 2), List.of(untold, count(3)), applies -> told.add("a " + applies));
    ballot.vote(List.of(1), List.of(count(2)));
    ballot.applied();

    assertThat(reply)
        .isCompletedWithValue(new BatchOutcome.Applied(List.of(untold, count(2), count(3))));
  }

  @Test
  void oneCannotVote_nobodyApplies_andTheBatchBeginsAnew() {
    ballot.cannotVote();
    ballot.vote(List.of(0, 2), List.of(count(1), count(3)), applies -> told.add("a " + applies));

    assertThat(told).containsExactly("a false", "again");
    assertThat(reply).isNotDone();
  }

  @Test
  void bugOfOne_isTold_andTheOthersGoOn() {
    ballot.vote(List.of(0, 2), List.of(count(1), count(3)), applies -> told.add("a " + applies));
    ballot.failed(new IllegalStateException("a bug"));

    assertThat(told).containsExactly("a false");
    assertThat(reply).isCompletedExceptionally();
  }

  private static StepResult count(long value) {
    return new StepResult.Count(value);
  }
}
