package io.miso.node.engine.types;

import io.miso.crdt.DisplacedTimes;
import io.miso.crdt.KeyIndex;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page, or the forms of one element, from the sorted items of a collection.
 *
 * @param items sorted by key; can include items that readers do not see
 * @param index the index of these items
 * @param key returns the element or map key of an item
 * @param isVisible selects the items that readers see
 */
record Pager<T>(List<T> items, KeyIndex index, Function<T, Value> key, Predicate<T> isVisible) {

  /** The encoding overhead of an element, in bytes. */
  private static final int ITEM_WEIGHT = 6;

  /** The number of elements without a displaced time that one page skips. */
  static final int MAX_SKIPPED = 4_096;

  /** Bounds a lookup. It needs one search per version of a record that is stored, and at most 105 per time. */
  static final int MAX_SEARCHES = 4_096;

  /** Returns the visible forms of an element, the given one first. */
  List<Value> forms(Value element, Variants variants) {
    FormPattern.Zones zones =
        index.hasDisplacedTimes() ? FormPattern.Zones.ANY : FormPattern.Zones.SUFFIX;
    Set<Value> found = new LinkedHashSet<>();
    // Nulls sort first, so their combinations could use up the searches before any other form.
    int remaining = MAX_SEARCHES;
    for (FormPattern pattern : FormPattern.widening(element, variants, zones)) {
      remaining -= search(pattern, remaining, found);
    }
    List<Value> forms = new ArrayList<>(found.size());
    found.forEach(form -> forms.add(form.equals(element) ? 0 : forms.size(), form));
    return forms;
  }

  /** Collects the visible keys that match a pattern. Returns the number of searches that it made. */
  private int search(FormPattern pattern, int maxSearches, Set<Value> found) {
    Value bound = pattern.least();
    int rank = 0;
    int searches = 0;
    while (bound != null && searches < maxSearches) {
      searches++;
      rank = Math.max(rank, index.countBelow(bound));
      if (rank == items.size()) {
        break;
      }
      T item = items.get(rank++);
      Value stored = key.apply(item);
      if (pattern.matches(stored)) {
        if (!isVisible.test(item)) {
          continue; // a map key has one field per type, and the next one may be visible
        }
        found.add(stored);
      }
      bound = pattern.above(stored);
    }
    return searches;
  }

  OperationResult page(Question.Range range) {
    if (range.limit() < 0) {
      return StepResult.of(new Refused(Reason.INVALID, "limit", "must not be negative"));
    }
    if (range.displacedTimes() && !index.hasDisplacedTimes()) {
      return new OperationResult.Range(List.of(), null);
    }
    Value start = start(range);
    int from = start == null ? 0 : index.countBelow(start);
    int until = prefixEnd(
        range.prefix(),
        from,
        range.until() == null ? items.size() : index.countBelow(range.until()));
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
      if (range.displacedTimes() && !DisplacedTimes.occurIn(next) && ++skipped <= MAX_SKIPPED) {
        continue;
      }
      weight += next.weight() + ITEM_WEIGHT;
      if (!page.isEmpty() && (isFull || weight > range.weight() || page.size() == range.limit())) {
        return new OperationResult.Range(
            page, range.reverse() ? last : next, index.hasDisplacedTimes());
      }
      page.add(next);
      last = next;
    }
    return new OperationResult.Range(page, null, index.hasDisplacedTimes());
  }

  private static @Nullable Value start(Question.Range range) {
    Value from = range.from();
    if (range.prefix().isEmpty()) {
      return from;
    }
    Value prefix = Value.of(range.prefix());
    return from == null || from.compareTo(prefix) < 0 ? prefix : from;
  }

  /** Returns the first rank of a range whose key lacks a prefix. The keys that have it must come first. */
  private int prefixEnd(String prefix, int from, int until) {
    int low = prefix.isEmpty() ? until : from;
    int high = until;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (key.apply(items.get(middle)) instanceof Value.Text text
          && text.value().startsWith(prefix)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
