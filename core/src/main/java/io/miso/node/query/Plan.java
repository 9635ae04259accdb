package io.miso.node.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.Value;
import io.miso.node.operation.Filter;
import io.miso.node.operation.Query;
import io.miso.node.operation.SortField;
import io.miso.node.storage.store.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A way to find the candidates of a query. Every plan gives the same result.
 *
 * @param index null for a scan of the objects
 * @param runs the parts of the index to read, in ascending order and without a common document
 * @param isOrdered true if each run, or the scan, is in the query's order
 * @param selectivity higher if the plan uses more of the filter
 */
record Plan(@Nullable Index index, List<Run> runs, boolean isOrdered, int selectivity) {
  /** @param start the common start of the keys. In an ordered plan, the document's {@link Plan#sortKey} follows it. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Run(byte[] start, KeyRange range) {}

  private static final int EQUALITY = 2;

  /** Returns the useful plans, the best one first. One of them is the scan. */
  static List<Plan> candidates(Query query, List<Index> indexes) {
    List<SortField> order = orderOf(query);
    List<Plan> plans = new ArrayList<>();
    plans.add(new Plan(null, List.of(), order.isEmpty(), 0));
    for (Index index : indexes) {
      plans.add(byValues(query, order, index));
      byElements(query, order, index).ifPresent(plans::add);
    }
    plans.removeIf(plan ->
        plan.index != null && plan.selectivity == 0 && (!plan.isOrdered || order.isEmpty()));
    plans.sort(Comparator.comparingInt(Plan::selectivity)
        .thenComparing(Plan::isOrdered)
        .reversed());
    return plans;
  }

  /** Returns the fields that decide the order: those for which the filter allows more than one value. */
  static List<SortField> orderOf(Query query) {
    List<Filter> tests = query.filter().conjuncts();
    return query.isCount()
        ? List.of()
        : query.order().stream()
            .filter(field -> test(tests, Filter.Kind.IN, field)
                .filter(in -> in.operands().size() == 1)
                .isEmpty())
            .toList();
  }

  /** Returns the position of a document in an {@link #orderOf order}. */
  static byte[] sortKey(List<SortField> order, String objectId, Fields document) {
    return SortKeys.concat(SortKeys.of(document, order), objectId.getBytes(UTF_8));
  }

  /** Returns true if the plan finds the documents in their order, so that a page can end anywhere. */
  boolean isStreaming() {
    return isOrdered && runs.size() <= 1;
  }

  /** Returns a number that identifies the plan among those of its query, on any node. */
  int fingerprint() {
    return index == null || runs.isEmpty()
        ? 0
        : 31 * index.definition.texts().hashCode() + runs.get(0).start()[0];
  }

  private static Plan byValues(Query query, List<SortField> order, Index index) {
    List<Filter> tests = query.filter().conjuncts();
    List<SortField> fields = index.definition.fields();
    NavigableSet<byte[]> starts = new TreeSet<>(Arrays::compareUnsigned);
    starts.add(Index.values());
    int fixed = 0;
    for (; fixed < fields.size(); fixed++) {
      Filter in = test(tests, Filter.Kind.IN, fields.get(fixed)).orElse(null);
      if (in == null || starts.size() * in.operands().size() > Filter.MAX_OPERANDS) {
        break;
      }
      starts = extended(starts, in.operands(), fields.get(fixed));
    }
    List<SortField> rest = fields.subList(fixed, fields.size());
    List<Run> runs = new ArrayList<>();
    boolean isBounded = false;
    for (byte[] start : starts) {
      KeyRange all = rest.isEmpty() ? withIdPrefix(start, query) : KeyRange.prefix(start);
      KeyRange range = rest.isEmpty() ? all : bounded(start, rest.get(0), tests);
      isBounded |= !range.equals(all);
      runs.add(new Run(start, range));
    }
    return new Plan(index, runs, rest.equals(order), EQUALITY * fixed + (isBounded ? 1 : 0));
  }

  private static Optional<Plan> byElements(Query query, List<SortField> order, Index index) {
    List<SortField> fields = index.definition.fields();
    return test(query.filter().conjuncts(), Filter.Kind.CONTAINS, fields.get(0))
        .filter(contains -> fields.size() == 1)
        .map(contains -> Index.containing(contains.operands().get(0)).stream()
            .map(start -> new Run(start, withIdPrefix(start, query)))
            .toList())
        .map(runs -> new Plan(index, runs, order.isEmpty(), EQUALITY));
  }

  private static NavigableSet<byte[]> extended(
      NavigableSet<byte[]> starts, List<Value> values, SortField field) {
    NavigableSet<byte[]> longer = new TreeSet<>(Arrays::compareUnsigned);
    for (byte[] start : starts) {
      values.forEach(
          value -> longer.add(SortKeys.concat(start, SortKeys.of(value, field.isDescending()))));
    }
    return longer;
  }

  private static KeyRange bounded(byte[] start, SortField field, List<Filter> tests) {
    KeyRange range = KeyRange.prefix(start);
    for (Filter test : tests) {
      KeyRange passing = test.path().equals(field.path())
          ? SortKeys.range(start, test, field.isDescending())
          : null;
      range = passing == null ? range : range.intersection(passing);
    }
    return range;
  }

  private static KeyRange withIdPrefix(byte[] start, Query query) {
    return KeyRange.prefix(SortKeys.concat(start, query.idPrefix().getBytes(UTF_8)));
  }

  /** Returns the test of a field that has the fewest operands. */
  private static Optional<Filter> test(List<Filter> tests, Filter.Kind kind, SortField field) {
    return tests.stream()
        .filter(test -> test.kind() == kind && test.path().equals(field.path()))
        .min(Comparator.comparingInt(test -> test.operands().size()));
  }
}
