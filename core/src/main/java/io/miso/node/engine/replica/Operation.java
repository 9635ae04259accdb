package io.miso.node.engine.replica;

import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request to one CRDT, with the receiver of its result. */
public interface Operation {
  /**
   * The result of a change that was applied but could not be written in storage mode {@code sync}.
   * The reason is not {@link Reason#UNAVAILABLE}, because clients retry that.
   */
  Refused UNSAVED = new Refused(
      Reason.INTERNAL,
      "",
      "the change was applied, but the node cannot write to its disk and would lose it in a crash; do not retry");

  /** The operation is refused if it has not started by this deadline. */
  default Deadline deadline() {
    return Deadline.NONE;
  }

  /** Completes the operation with an exception, after a bug. */
  void fail(RuntimeException bug);

  /** Returns the updates in order; empty if the operation only reads. */
  List<Update> updates();

  /** Returns true if the operation has updates and no reads. */
  default boolean onlyWrites() {
    return !updates().isEmpty();
  }

  /** Returns true if the operation waits while memory is short. Reads do not. */
  default boolean mayBeThrottled() {
    return true;
  }

  /** Completes the operation without applying it. */
  void refuse(Refused refused);

  /**
   * Applies the operation.
   *
   * @return the action that delivers the result. Its argument is false if the change should be
   *     on disk by then and is not.
   */
  Consumer<Boolean> applyTo(ReplicaUpdater replica);

  /**
   * Applies one update and returns the new state.
   *
   * @param request recorded with the change, so that a retry is not applied again
   */
  record Apply(
      Update update, Deadline deadline, @Nullable SessionRequest request, Reply<Outcome> reply)
      implements Operation {
    public Apply(Update update, Deadline deadline, CompletableFuture<Outcome> reply) {
      this(update, deadline, null, Reply.to(reply));
    }

    @Override
    public List<Update> updates() {
      return List.of(update);
    }

    @Override
    public void fail(RuntimeException bug) {
      reply.fail(bug);
    }

    @Override
    public void refuse(Refused refused) {
      reply.succeed(refused);
    }

    @Override
    public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
      Outcome outcome = replica.apply(update, request);
      return isSafe -> reply.succeed(isSafe || outcome instanceof Refused ? outcome : UNSAVED);
    }
  }

  /** Applies one update and returns its small result, such as a counter's value. */
  record Change(Update update, Reply<StepResult> reply) implements Operation {
    public Change(Update update, CompletableFuture<StepResult> reply) {
      this(update, Reply.to(reply));
    }

    @Override
    public List<Update> updates() {
      return List.of(update);
    }

    @Override
    public void fail(RuntimeException bug) {
      reply.fail(bug);
    }

    @Override
    public void refuse(Refused refused) {
      reply.succeed(StepResult.of(refused));
    }

    @Override
    public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
      StepResult result = replica.change(update);
      return isSafe -> reply.succeed(isSafe ? result : unsaved(result));
    }
  }

  /** Returns the state. */
  record Read(Deadline deadline, Reply<Outcome> reply) implements Operation {
    public Read(Deadline deadline, CompletableFuture<Outcome> reply) {
      this(deadline, Reply.to(reply));
    }

    @Override
    public List<Update> updates() {
      return List.of();
    }

    @Override
    public boolean mayBeThrottled() {
      return false;
    }

    @Override
    public void fail(RuntimeException bug) {
      reply.fail(bug);
    }

    @Override
    public void refuse(Refused refused) {
      reply.succeed(refused);
    }

    @Override
    public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
      Outcome outcome = replica.read();
      return isSafe -> reply.succeed(outcome);
    }
  }

  /** Steps on one CRDT, each with its own result. */
  sealed interface Stepwise extends Operation {

    List<Step> stepList();

    Reply<List<StepResult>> reply();

    List<StepResult> performOn(ReplicaUpdater replica);

    @Override
    default List<Update> updates() {
      List<Update> updates = new ArrayList<>(stepList().size());
      for (Step step : stepList()) {
        if (step instanceof Step.Change change) {
          updates.add(change.update());
        }
      }
      return updates;
    }

    @Override
    default boolean onlyWrites() {
      for (Step step : stepList()) {
        if (!(step instanceof Step.Change)) {
          return false;
        }
      }
      return true;
    }

    @Override
    default boolean mayBeThrottled() {
      return !Step.areLooks(stepList());
    }

    @Override
    default void fail(RuntimeException bug) {
      reply().fail(bug);
    }

    @Override
    default void refuse(Refused refused) {
      reply().succeed(Collections.nCopies(stepList().size(), StepResult.of(refused)));
    }

    @Override
    default Consumer<Boolean> applyTo(ReplicaUpdater replica) {
      List<StepResult> results = performOn(replica);
      return isSafe -> reply().succeed(isSafe ? results : markUnsaved(results));
    }

    private List<StepResult> markUnsaved(List<StepResult> results) {
      List<StepResult> marked = new ArrayList<>(results);
      for (int i = 0; i < marked.size(); i++) {
        if (!stepList().get(i).isRead()) {
          marked.set(i, unsaved(marked.get(i)));
        }
      }
      return marked;
    }
  }

  /** Performs the steps of a session that numbers them per CRDT, each at most once. */
  record Perform(Steps steps, Reply<List<StepResult>> reply) implements Stepwise {

    public Perform(Steps steps, CompletableFuture<List<StepResult>> reply) {
      this(steps, Reply.to(reply));
    }

    @Override
    public List<Step> stepList() {
      return steps.steps();
    }

    @Override
    public List<StepResult> performOn(ReplicaUpdater replica) {
      return replica.perform(steps);
    }
  }

  /**
   * Performs the steps of a session with a sequence.
   *
   * @param request recorded with the change, so that a retry after a restart is not applied again
   */
  record PerformOnce(
      List<Step> stepList, @Nullable SessionRequest request, Reply<List<StepResult>> reply)
      implements Stepwise {

    @Override
    public List<StepResult> performOn(ReplicaUpdater replica) {
      return replica.perform(stepList, request);
    }
  }

  private static StepResult unsaved(StepResult result) {
    return result instanceof StepResult.Refused ? result : new StepResult.Refused(UNSAVED, true);
  }
}
