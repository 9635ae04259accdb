package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Request;
import io.miso.node.engine.transaction.ObjectTransaction;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A transaction whose steps are known in advance. If one step is refused, none is applied. */
record Batch(List<BatchStep> steps) implements Function<ObjectTransaction, BatchOutcome> {

  /** The refusals that a preview skips. The real batch reports them, unless one of its conditions fails first. */
  private static final Set<Reason> LEFT_TO_THE_BATCH = EnumSet.of(
      Reason.INVALID, Reason.WRONG_TYPE, Reason.OUT_OF_RANGE, Reason.RIGHTS, Reason.LIMIT);

  Request request(@Nullable RestoreMode mode, CompletableFuture<BatchOutcome> reply) {
    Set<String> names = new LinkedHashSet<>();
    steps.forEach(step -> names.add(step.key().name()));
    boolean writes = steps.stream().anyMatch(step -> !step.step().isRead());
    boolean isBounded =
        steps.stream().anyMatch(step -> step.key().type() == CrdtType.BOUNDED_COUNTER);
    RestoreMode chosen = isBounded ? RestoreMode.ALWAYS : mode;
    Request transaction = ObjectTransaction.request(names, writes, chosen, this, reply);
    for (BatchStep step : steps) {
      if (step.step() instanceof Step.Change change
          && RangeRemoval.maxLength(change.update()) > 0) {
        return afterTrim(names, step.key(), change.update(), chosen, transaction);
      }
    }
    return transaction;
  }

  /** Returns a request that lets a worker compute an update's trim, if that is large. */
  private static Request afterTrim(
      Set<String> names,
      CrdtKey key,
      Update update,
      @Nullable RestoreMode mode,
      Request transaction) {
    Request admitted = transaction.running(object -> {
      Replica log = object.find(key);
      if (log == null || !object.awaitsTrim(log, update, transaction)) {
        transaction.run(object);
      }
    });
    return transaction.running(object -> {
      object.backlog().whenAdmitted(names, admitted.in(mode), true);
      object.release();
    });
  }

  @Override
  public BatchOutcome apply(ObjectTransaction transaction) {
    return BatchStep.arePreview(steps) ? preview(transaction) : perform(transaction);
  }

  /** Runs the steps and discards their changes. */
  private BatchOutcome preview(ObjectTransaction transaction) {
    List<StepResult> results = new ArrayList<>(steps.size());
    for (BatchStep step : steps) {
      StepResult result = transaction.perform(step.key().name(), step.key().type(), step.step());
      if (result instanceof StepResult.Refused refused
          && !LEFT_TO_THE_BATCH.contains(refused.refused().reason())) {
        transaction.abandon();
        return new BatchOutcome.Refused(results.size(), refused.refused());
      }
      results.add(result instanceof StepResult.Answer ? result : StepResult.DONE);
    }
    transaction.abandon();
    return new BatchOutcome.Applied(results);
  }

  private BatchOutcome perform(ObjectTransaction transaction) {
    BatchStep recorded =
        steps.stream().filter(step -> step.request() != null).findFirst().orElse(null);
    SessionRequest request = recorded == null ? null : recorded.request();
    if (recorded != null && request != null) {
      List<StepResult> earlier = transaction.recorded(recorded.key(), request);
      if (earlier != null) {
        return new BatchOutcome.Applied(earlier);
      }
    }
    // Steps after a refusal run too, so that one round fetches all the rights that the batch needs.
    // Those after a failed condition need none.
    List<StepResult> results = new ArrayList<>(steps.size());
    for (BatchStep step : steps) {
      StepResult result = transaction.perform(step.key().name(), step.key().type(), step.step());
      results.add(result);
      if (step.step() instanceof Step.Require && result instanceof StepResult.Refused) {
        break;
      }
    }
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof StepResult.Refused refused && !refused.applied()) {
        transaction.discard();
        return new BatchOutcome.Refused(i, refused.refused());
      }
    }
    if (recorded != null && request != null) {
      transaction.record(recorded.key(), request, results);
    }
    return new BatchOutcome.Applied(results);
  }
}
