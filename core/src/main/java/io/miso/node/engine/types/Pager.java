package io.miso.node.engine.types;

import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page from the sorted items of a collection.
 *
 * @param items sorted by key; can include items that readers do not see
 * @param key returns the element or map key of an item
 * @param isVisible selects the items that readers see
 */
record Pager<T>(List<T> items, Function<T, Value> key, Predicate<T> isVisible) {

  /** The encoding overhead of an element, in bytes. */
  private static final int ITEM_WEIGHT = 6;

  OperationResult page(Question.Range range) {
    List<Value> page = new ArrayList<>();
    long weight = 0;
    @Nullable Value last = null;
    for (T item : items.subList(lowerBound(start(range)), items.size())) {
      Value next = key.apply(item);
      if (isBeyond(next, range)) {
        break;
      }
      if (next.equals(last) || !isVisible.test(item)) { // a map key has one field per type
        continue;
      }
      weight += next.weight() + ITEM_WEIGHT;
      if (weight > range.weight() && !page.isEmpty()) {
        return new OperationResult.Range(page, next);
      }
      page.add(next);
      last = next;
    }
    return new OperationResult.Range(page, null);
  }

  private static @Nullable Value start(Question.Range range) {
    Value from = range.from();
    if (range.prefix().isEmpty()) {
      return from;
    }
    Value prefix = Value.of(range.prefix());
    return from == null || from.compareTo(prefix) < 0 ? prefix : from;
  }

  private static boolean isBeyond(Value value, Question.Range range) {
    return (range.until() != null && value.compareTo(range.until()) >= 0)
        || (!range.prefix().isEmpty()
            && !(value instanceof Value.Text text && text.value().startsWith(range.prefix())));
  }

  /** Returns the index of the first item whose key is not less than {@code from}. */
  private int lowerBound(@Nullable Value from) {
    if (from == null) {
      return 0;
    }
    int low = 0;
    int high = items.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (key.apply(items.get(middle)).compareTo(from) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
