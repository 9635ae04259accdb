package io.miso.node.operation;

import io.miso.crdt.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of result that a client can receive, one method each. A protocol or
 * binding implements it to translate an {@link OperationResult}. Later releases add methods.
 *
 * @param <R> the translated result
 */
public interface ResultVisitor<R> {

  /** Translates the result of a write that returns nothing. */
  R done();

  /** Translates a counter's value, a size or a timestamp. */
  R count(long value);

  R flag(boolean value);

  /** Translates the elements of a set or the values of a register. */
  R values(List<Value> values);

  /** Translates the fields of a map. */
  R entries(List<OperationResult.Entry> entries);

  /**
   * Translates one page of elements or keys.
   *
   * @param next the start of the next page, or null after the last page
   */
  R range(List<Value> values, @Nullable Value next);

  /** Like {@link #range(List, Value)}, for a visitor that passes on {@link OperationResult.Range#hasDisplacedTimes}. */
  default R range(List<Value> values, @Nullable Value next, boolean hasDisplacedTimes) {
    return range(values, next);
  }

  /**
   * Translates one page of a sorted set, list or log.
   *
   * @param more true if the page is full, and further elements were selected
   * @param size the number of elements in the whole CRDT
   */
  R items(List<OperationResult.Item> items, boolean more, int size);

  /**
   * Translates an error.
   *
   * @param applied true if the write was applied and only its result is unavailable
   */
  R refused(Outcome.Refused refused, boolean applied);
}
