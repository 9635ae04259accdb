package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read or a write. Each kind of result has one record: the small ones, which a write can return too, are in {@link StepResult}.
 * Protocols and bindings translate results with a {@link ResultVisitor}. Later releases add kinds.
 */
public sealed interface OperationResult
    permits StepResult,
        OperationResult.Values,
        OperationResult.Entries,
        OperationResult.Range,
        OperationResult.Items {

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
   * @param hasDisplacedTimes false if no key of the collection has a time that does not sort by time
   */
  record Range(List<Value> values, @Nullable Value next, boolean hasDisplacedTimes)
      implements OperationResult {
    public Range(List<Value> values, @Nullable Value next) {
      this(values, next, false);
    }

    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.range(values, next, hasDisplacedTimes);
    }
  }

  /**
   * One page of a sorted set, list or log.
   *
   * @param more true if the page is full, and further elements were selected
   * @param size the number of elements in the whole CRDT
   */
  record Items(List<Item> items, boolean more, int size) implements OperationResult {
    @Override
    public <R> R accept(ResultVisitor<R> visitor) {
      return visitor.items(items, more, size);
    }
  }

  /**
   * An element of a sorted set, list or log.
   *
   * @param score 0 except in a sorted set
   * @param id empty except in a log
   * @param rank the position from 0, counted in the direction of the read; 0 in a log
   */
  record Item(Value element, double score, String id, int rank) {}

  /** A field of a map and its value. */
  record Entry(Field field, OperationResult value) {}

  /**
   * Answers a question for a caller that asked for the given type, which is the state's type or one of its {@linkplain TypeViews views}. The result is
   * {@link StepResult.Refused} if the type does not support the question, or if a counter does not fit in 64 bits.
   * The whole value of a large set or hash is a view, which reads its elements on demand.
   */
  static OperationResult of(CrdtType type, Crdt<?> state, Question question) {
    return InstalledTypes.EVALUATOR.read(type, state, question);
  }

  /** Answers a question as the state's {@linkplain TypeViews#listed listed} type. */
  static OperationResult of(Crdt<?> state, Question question) {
    return of(TypeViews.listed(state.type()), state, question);
  }
}
