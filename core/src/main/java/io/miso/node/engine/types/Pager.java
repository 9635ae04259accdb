package io.miso.node.engine.types;

import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page, or the forms of one element, from the sorted items of a collection.
 *
 * @param items sorted by key; can include items that readers do not see
 * @param key returns the element or map key of an item
 * @param isVisible selects the items that readers see
 */
record Pager<T>(List<T> items, Function<T, Value> key, Predicate<T> isVisible) {

  /** The encoding overhead of an element, in bytes. */
  private static final int ITEM_WEIGHT = 6;

  /** The number of elements without a displaced time that one page skips. */
  static final int MAX_SKIPPED = 4_096;

  /** Bounds a lookup. It needs one search per version of a record that is stored, and at most 105 per time. */
  private static final int MAX_SEARCHES = 4_096;

  /** Returns the visible forms of an element, the given one first. */
  List<Value> forms(Value element, Variants variants) {
    FormPattern pattern = FormPattern.of(element, variants);
    List<Value> found = new ArrayList<>();
    Value bound = pattern.least();
    int index = 0;
    for (int searches = 0; bound != null && searches < MAX_SEARCHES; searches++) {
      Value from = bound;
      index = firstIndex(index, value -> value.compareTo(from) >= 0);
      if (index == items.size()) {
        break;
      }
      T item = items.get(index++);
      Value stored = key.apply(item);
      if (pattern.matches(stored)) {
        if (!isVisible.test(item)) {
          continue; // a map key has one field per type, and the next one may be visible
        }
        found.add(stored.equals(element) ? 0 : found.size(), stored);
      }
      bound = pattern.above(stored);
    }
    return found;
  }

  OperationResult page(Question.Range range) {
    if (range.limit() < 0) {
      return StepResult.of(new Refused(Reason.INVALID, "limit", "must not be negative"));
    }
    Value start = start(range);
    int from = start == null ? 0 : firstIndex(0, value -> value.compareTo(start) >= 0);
    int until = firstIndex(from, value -> isBeyond(value, range));
    List<Value> page = new ArrayList<>();
    long weight = 0;
    int skipped = 0;
    @Nullable Value last = null;
    for (int step = 0; step < until - from; step++) {
      T item = items.get(range.reverse() ? until - 1 - step : from + step);
      Value next = key.apply(item);
      if (next.equals(last) || !isVisible.test(item)) { // a map key has one field per type
        continue;
      }
      boolean isFull = skipped > MAX_SKIPPED;
      if (range.displacedTimes()
          && !TimePattern.hasDisplacedTime(next)
          && ++skipped <= MAX_SKIPPED) {
        continue;
      }
      weight += next.weight() + ITEM_WEIGHT;
      if (!page.isEmpty() && (isFull || weight > range.weight() || page.size() == range.limit())) {
        return new OperationResult.Range(page, range.reverse() ? last : next);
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

  /** Returns the first index from a given one on whose key passes a test. All later keys must pass it too. */
  private int firstIndex(int from, Predicate<Value> test) {
    int low = from;
    int high = items.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (!test.test(key.apply(items.get(middle)))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
