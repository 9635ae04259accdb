package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.Outcome.Refused;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a read. */
public sealed interface Reading {

  Reading DONE = new Done();
  Reading TRUE = new Flag(true);
  Reading FALSE = new Flag(false);

  /** Calls the visitor's method for this kind of result. */
  <R> R accept(ResultVisitor<R> visitor);

  /** The result of a write that returns nothing. */
  record Done() implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.done();
    }
  }

  /** A counter's value, a size or a timestamp. */
  record Count(long value) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.count(value);
    }
  }

  /** A flag's value, or the answer to a yes-or-no question. */
  record Flag(boolean value) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.flag(value);
    }
  }

  /** The elements of a set or the values of a register, in canonical order. */
  record Values(List<Value> values) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.values(values);
    }
  }

  /** The fields of a map that have content, in canonical order. */
  record Entries(List<Entry> entries) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.entries(entries);
    }
  }

  /**
   * One page of the elements of a set or the keys of a map, in canonical order.
   *
   * @param next the start of the next page, or null after the last page
   */
  record Range(List<Value> values, @Nullable Value next) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.range(values, next);
    }
  }

  /** An error: the type does not support the read, or a counter does not fit in 64 bits. */
  record Untold(Refused refused) implements Reading {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.refused(refused, false);
    }
  }

  /** A field of a map and its value. */
  record Entry(Field field, Reading value) {}

  /** Answers a question from a state. */
  static Reading of(Crdt<?> state, Question question) {
    return InstalledTypes.EVALUATOR.read(state, question);
  }

  /** Returns the result of {@link StepResult#after} as a reading. */
  static Reading after(Update update, Crdt<?> before, Crdt<?> after) {
    StepResult result = StepResult.after(update, before, after);
    if (result instanceof StepResult.Count count) {
      return new Count(count.value());
    }
    if (result instanceof StepResult.Flag flag) {
      return flag.value() ? TRUE : FALSE;
    }
    if (result instanceof StepResult.Refused refused) {
      return new Untold(refused.refused());
    }
    // Any other result of a write is one record that implements both interfaces.
    return result instanceof StepResult.Done ? DONE : (Reading) (Object) result;
  }
}
