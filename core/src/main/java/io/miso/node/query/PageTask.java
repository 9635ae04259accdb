package io.miso.node.query;

import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.SortField;
import io.miso.node.operation.UnavailableException;
import io.miso.node.storage.store.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes one page of a query in steps. */
sealed interface PageTask {
  /** A page ends after this many candidates if its plan allows that, so that each call is answered soon. */
  int MAX_EXAMINED = 20_000;

  /** A page ends at about this size. */
  long MAX_BYTES = 256 << 10;

  static PageTask of(QueryScope scope, Catalog catalog, String function, Query query) {
    return query.isCount()
        ? new Count(scope, catalog, function, query)
        : new Find(scope, catalog, function, query);
  }

  /** Returns null if further steps are needed. */
  @Nullable
  QueryResult step();

  private static List<SortField> indexOf(Search search) {
    Index index = search.plan.index();
    return index == null ? List.of() : index.definition.fields();
  }

  /** Its cursor is a sort key, so any plan on any node can continue. */
  final class Find implements PageTask {
    private final Query query;
    private final FirstRows rows;
    private final Selection selection;

    private Find(QueryScope scope, Catalog catalog, String function, Query query) {
      int size = query.limit() == 0 ? Query.MAX_PAGE : Math.min(query.limit(), Query.MAX_PAGE);
      byte[] after = query.position();
      this.query = query;
      this.rows = new FirstRows(size, MAX_BYTES, objectId -> {});
      this.selection = new Selection(
          scope,
          catalog,
          function,
          query,
          after.length == 0 ? after : KeyRange.successor(after),
          rows,
          true);
    }

    @Override
    public @Nullable QueryResult step() {
      selection.step();
      Search search = selection.search();
      List<FirstRows.Row> found = List.copyOf(rows.rows());
      if (search.isDone()) {
        return result(found, rows.ceiling() == null ? null : lastKey(found));
      }
      if (!search.plan.isStreaming() || search.examined() < MAX_EXAMINED) {
        return null;
      }
      byte[] ceiling = rows.ceiling();
      if (ceiling != null && Arrays.compareUnsigned(ceiling, search.position()) <= 0) {
        return result(found, lastKey(found));
      }
      // An earlier plan, or a concurrent change, may have left rows beyond the position.
      return result(
          found.stream()
              .filter(row -> Arrays.compareUnsigned(row.sortKey(), search.position()) <= 0)
              .toList(),
          search.position());
    }

    /** Concurrent changes can leave a page without rows. The next one then starts where this one did. */
    private byte[] lastKey(List<FirstRows.Row> found) {
      if (!found.isEmpty()) {
        return found.get(found.size() - 1).sortKey();
      }
      return query.cursor().isEmpty() ? new byte[] {0} : query.position();
    }

    private QueryResult result(List<FirstRows.Row> found, byte @Nullable [] last) {
      return new QueryResult(
          found.stream()
              .map(
                  row -> new QueryResult.Match(row.objectId(), Objects.requireNonNull(row.value())))
              .toList(),
          found.size(),
          last == null ? "" : query.cursorAfter(last),
          indexOf(selection.search()),
          selection.examined());
    }
  }

  /** Its cursor is a position in one plan, which all pages have to use. */
  final class Count implements PageTask {
    private final Catalog catalog;
    private final Query query;
    private final Search search;
    private long count;

    private Count(QueryScope scope, Catalog catalog, String function, Query query) {
      ByteBuffer position = ByteBuffer.wrap(query.position());
      boolean continues = position.remaining() >= Integer.BYTES;
      int fingerprint = continues ? position.getInt() : 0;
      byte[] after = new byte[position.remaining()];
      position.get(after);
      Plan plan = Plan.candidates(query, catalog.ready(query.name())).stream()
          .filter(each -> !continues || each.fingerprint() == fingerprint)
          .findFirst()
          .orElseThrow(Count::indexLost);
      this.catalog = catalog;
      this.query = query;
      this.search = new Search(
          scope,
          function,
          query,
          plan,
          continues ? KeyRange.successor(after) : new byte[0],
          sortKey -> false,
          (objectId, document) -> count++);
    }

    @Override
    public @Nullable QueryResult step() {
      search.step();
      if (!catalog.isIntact(search.plan)) {
        throw indexLost();
      }
      if (!search.isDone() && search.examined() < MAX_EXAMINED) {
        return null;
      }
      byte[] plan =
          ByteBuffer.allocate(Integer.BYTES).putInt(search.plan.fingerprint()).array();
      return new QueryResult(
          List.of(),
          count,
          search.isDone() ? "" : query.cursorAfter(SortKeys.concat(plan, search.position())),
          indexOf(search),
          search.examined());
    }

    private static UnavailableException indexLost() {
      return new UnavailableException(
          "cannot finish the count, because its index is no longer ready on this node; count again");
    }
  }
}
