package io.miso.node.query;

import io.miso.crdt.Document;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Query;
import io.miso.node.operation.SortField;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the first documents of a query's order, from a sort key on. It chooses the plan, and changes it if that fails or costs too much. */
final class Selection {
  /** A plan that does not find the documents in their order must read all candidates for each page. */
  static final int MAX_SORTED = 100_000;

  private final QueryScope scope;
  private final Catalog catalog;
  private final String function;
  private final Query query;
  private final List<SortField> order;
  private final byte[] from;
  private final FirstRows rows;
  private final boolean keepsValues;
  private boolean needsStreaming;
  private long examinedBefore;
  private Search search;

  /** @param from the lowest sort key to offer to the rows */
  Selection(
      QueryScope scope,
      Catalog catalog,
      String function,
      Query query,
      byte[] from,
      FirstRows rows,
      boolean keepsValues) {
    this.scope = scope;
    this.catalog = catalog;
    this.function = function;
    this.query = query;
    this.order = Plan.orderOf(query);
    this.from = from;
    this.rows = rows;
    this.keepsValues = keepsValues;
    this.search = start();
  }

  Search search() {
    return search;
  }

  /** Returns the number of candidates of all plans so far. */
  long examined() {
    return examinedBefore + search.examined();
  }

  /**
   * Examines further candidates.
   *
   * @throws LimitException if there are too many to sort
   * @throws IndexNotReadyException if an index that avoids this is not ready
   */
  void step() {
    search.step();
    boolean isTooLong =
        !search.plan.isStreaming() && !search.isDone() && search.examined() > MAX_SORTED;
    if (isTooLong || !catalog.isIntact(search.plan)) {
      needsStreaming |= isTooLong;
      examinedBefore += search.examined();
      search = start();
    }
  }

  private Search start() {
    Plan plan = choose(catalog.ready(query.name()));
    if (plan == null) {
      throw tooManyToSort();
    }
    return new Search(scope, function, query, plan, from, rows::excludes, this::offer);
  }

  private @Nullable Plan choose(List<Index> indexes) {
    boolean isScanTooLong =
        query.idPrefix().isEmpty() && scope.table.countObjects(function) > MAX_SORTED;
    return Plan.candidates(query, indexes).stream()
        .filter(plan ->
            plan.isStreaming() || !(needsStreaming || (plan.index() == null && isScanTooLong)))
        .findFirst()
        .orElse(null);
  }

  private RuntimeException tooManyToSort() {
    String refusal = "cannot sort the documents '" + query.name()
        + "', because the query has more than " + MAX_SORTED + " candidates";
    return choose(catalog.all(query.name())) != null
        ? new IndexNotReadyException(
            refusal + " while its index is not ready on this node; try again")
        : new LimitException(refusal + "; narrow the filter, or create an index that ends with "
            + SortField.format(order));
  }

  private void offer(String objectId, Document document) {
    byte[] sortKey = Plan.sortKey(order, objectId, Fields.of(document));
    if (Arrays.compareUnsigned(sortKey, from) >= 0) {
      boolean needsValue = keepsValues && !rows.excludes(sortKey);
      rows.offer(
          new FirstRows.Row(sortKey, objectId, needsValue ? document.value().orElseThrow() : null));
    }
  }
}
