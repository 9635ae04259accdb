package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kinds of {@link OperationResult} that a {@link Step} returns. The result of a write has at most one element, because the node stores it until the client confirms it. */
public sealed interface StepResult extends OperationResult {

  StepResult DONE = new Done();

  /** The result of a write that returns nothing. */
  record Done() implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.done();
    }
  }

  /** A counter's value, a size or a timestamp. */
  record Count(long value) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.count(value);
    }
  }

  /** A flag's value, the answer to a yes-or-no question, or whether a deletion or an expiry found content. */
  record Flag(boolean value) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.flag(value);
    }
  }

  /**
   * A popped element, a new score or the id of a new log entry.
   *
   * @param value null if there was nothing to pop
   */
  record Element(@Nullable Value value) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.values(value == null ? List.of() : List.of(value));
    }
  }

  /**
   * A member that was popped from a sorted set.
   *
   * @param item null if the set was empty
   * @param size the number of remaining members
   */
  record Member(@Nullable Item item, int size) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.items(item == null ? List.of() : List.of(item), false, size);
    }
  }

  /** The state that a read saw. A visitor receives its whole value; use {@link OperationResult#of} for any other question. */
  record State(Crdt<?> state) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return OperationResult.of(state, Question.WHOLE).accept(visitor);
    }
  }

  /** The answer to a step's question, which the function's primary has taken from its state, or the value of a {@link Condition.Preview}. */
  record Answer(OperationResult result) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return result.accept(visitor);
    }
  }

  /** Returns true for the result of a read or a renewal, which can be large. */
  static boolean isOfRead(StepResult result) {
    return result instanceof State || result instanceof Answer;
  }

  /**
   * An error.
   *
   * @param applied true if the step was applied and only its result is unavailable
   */
  record Refused(Outcome.Refused refused, boolean applied) implements StepResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.refused(refused, applied);
    }
  }

  /** Returns the result of a step that was not applied. */
  static StepResult of(Outcome.Refused refused) {
    return new Refused(refused, false);
  }

  /**
   * Returns the result of an update with the given outcome.
   *
   * @param before the state before the update
   */
  static StepResult of(Update update, Crdt<?> before, Outcome outcome) {
    return outcome instanceof Outcome.Refused refused
        ? of(refused)
        : after(update, before, ((Outcome.Done) outcome).state());
  }

  /**
   * Returns the result of an update that was applied. An update of a map field has the same result as outside a map.
   *
   * @throws IllegalArgumentException if the type of the states does not accept the update
   */
  static StepResult after(Update update, Crdt<?> before, Crdt<?> after) {
    return InstalledTypes.EVALUATOR.result(update, before, after);
  }
}
