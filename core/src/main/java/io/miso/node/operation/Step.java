package io.miso.node.operation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One operation of a session on one CRDT. */
public sealed interface Step {

  /**
   * Applies a local update.
   *
   * @param popLimit null unless the update is a pop whose response has a limited size
   */
  record Change(Update update, @Nullable PopLimit popLimit) implements Step {
    public Change(Update update) {
      this(update, null);
    }

    @Override
    public boolean isPop() {
      return pops(update);
    }

    private static boolean pops(Update update) {
      if (update instanceof Update.MapUpdate inField) {
        return pops(inField.update());
      }
      return update instanceof Update.Lasting lasting
          ? pops(lasting.update())
          : update instanceof Update.Pop;
    }
  }

  /** Returns true if the step removes an element and returns it. */
  default boolean isPop() {
    return false;
  }

  /** Reads. */
  enum Look implements Step {
    /** Returns the whole immutable state, from which the caller extracts its result. */
    LOOK,
    /** Returns how much this node may subtract from a BoundedCounter without asking its peers. */
    RIGHTS,
    /** Returns the version for {@link Condition.Unchanged}, as the text of a {@link StepResult.Element}. */
    VERSION
  }

  /** Is refused, together with its batch, unless a condition holds. It counts as a write, so that it runs on the function's primary. */
  record Require(Condition condition) implements Step {}

  /** Returns true if the step is neither a read nor a mere test. */
  default boolean mayChange() {
    return this instanceof Require require
        ? require.condition() instanceof Condition.Once
        : !isRead();
  }

  /** Reads like {@link Look#LOOK}, but may return a {@link StepResult.Answer}, so that another node need not send the whole state. */
  record Ask(Question question) implements Step {}

  /** Returns true if the step only reads, so that any node with a readable copy can perform it. */
  default boolean isRead() {
    return this instanceof Look || this instanceof Ask;
  }

  /** Returns true if the CRDT's state alone answers the step. */
  default boolean readsState() {
    return this == Look.LOOK || this instanceof Ask;
  }

  /**
   * Reads, and sets the expiry time of the CRDT, or of the map field that the question names, if that has content. It is a write that returns
   * {@link StepResult.State} with the state before it, from which the caller extracts the answer, or else a {@link StepResult.Answer}.
   */
  record Renew(Question question, Update.Expire end) implements Step {
    /** Returns the update that sets the expiry time. */
    public Update update() {
      Update update = end;
      for (int i = question.path().size() - 1; i >= 0; i--) {
        update = new Update.MapUpdate(question.path().get(i), update);
      }
      return update;
    }
  }

  /** A step that is refused regardless of the state. It still takes its position in the order. */
  record Impossible(Outcome.Refused refused) implements Step {}

  /** Returns whether all steps are reads. */
  static boolean areLooks(List<Step> steps) {
    for (Step step : steps) {
      if (!step.isRead()) {
        return false;
      }
    }
    return true;
  }
}
