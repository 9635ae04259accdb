package io.miso.node.engine.types;

import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Reads one page of a sorted set, list or log. */
final class Slices {

  static final Question.Slice FROM_START = new Question.Slice(false, 0, 0);
  static final Question.Slice FROM_END = new Question.Slice(true, 0, 0);

  /** The maximum size of a page, unless a single element is larger. */
  private static final int PAGE_BYTES = 64 * 1024;

  /** The encoding overhead of an item, with its score and rank. */
  private static final int ITEM_BYTES = 24;

  private Slices() {}

  static void check(Question.Slice slice, boolean hasScores) throws RefusedException {
    if (slice.offset() < 0 || slice.limit() < 0) {
      throw new RefusedException(
          Reason.INVALID, slice.offset() < 0 ? "offset" : "limit", "must not be negative");
    }
    if (!hasScores
        && (slice.minScore() != Double.NEGATIVE_INFINITY
            || slice.maxScore() != Double.POSITIVE_INFINITY)) {
      throw new RefusedException(Reason.INVALID, "", "only a sorted set has scores");
    }
  }

  /** Returns the position of an index in the direction of a read. */
  static int rank(int index, int size, boolean reverse) {
    return reverse ? size - 1 - index : index;
  }

  /**
   * Applies the direction, offset and limit of a slice to the indexes from one up to, but not including, another.
   *
   * @param size the number of elements in the whole CRDT
   */
  static OperationResult.Items page(
      int from, int until, int size, Question.Slice slice, IntFunction<Item> itemAt) {
    int available = Math.max(0, Math.max(0, until - from) - slice.offset());
    int count = slice.limit() == 0 ? available : Math.min(available, slice.limit());
    List<Item> items = new ArrayList<>();
    long bytes = 0;
    for (int step = slice.offset(); items.size() < count; step++) {
      Item item = itemAt.apply(slice.reverse() ? until - 1 - step : from + step);
      bytes += item.element().weight() + item.id().length() + ITEM_BYTES;
      if (bytes > PAGE_BYTES && !items.isEmpty()) {
        break;
      }
      items.add(item);
    }
    return new OperationResult.Items(items, items.size() < count, size);
  }
}
