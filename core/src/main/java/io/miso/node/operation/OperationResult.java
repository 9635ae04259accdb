package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read or a write. Each kind of result has one record: the small ones, which a write can return too, are in {@link StepResult}.
 * Protocols and bindings translate results with a {@link ResultVisitor}. Later releases add kinds.
 */
public sealed interface OperationResult
    permits StepResult, OperationResult.Values, OperationResult.Entries, OperationResult.Range {

  /** Calls the visitor's method for this kind of result. */
  <R> R accept(ResultVisitor<R> visitor);

  /** The elements of a set or the values of a register, in canonical order. */
  record Values(List<Value> values) implements OperationResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.values(values);
    }
  }

  /** The fields of a map that have content, in canonical order. */
  record Entries(List<Entry> entries) implements OperationResult {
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
  record Range(List<Value> values, @Nullable Value next) implements OperationResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.range(values, next);
    }
  }

  /** A field of a map and its value. */
  record Entry(Field field, OperationResult value) {}

  /** Answers a question from a state. The result is {@link StepResult.Refused} if the type does not support it, or if a counter does not fit in 64 bits. */
  static OperationResult of(Crdt<?> state, Question question) {
    return InstalledTypes.EVALUATOR.read(state, question);
  }
}
