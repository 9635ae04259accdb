package io.miso.sdk.embedded;

import io.miso.crdt.JsonPointer;
import io.miso.node.operation.Filter;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.SortField;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.QuerySpec;
import java.util.List;
import java.util.function.Supplier;

/** Converts the SDK's queries to the node's, and the results back. An invalid query throws {@link MisoException.InvalidRequest}. */
final class NodeQueries {
  private NodeQueries() {}

  static Query query(QuerySpec query) {
    return valid(
        "query",
        () -> new Query(
            query.name(),
            query.idPrefix(),
            filter(query.filter()),
            SortField.parse(query.order()),
            query.limit(),
            query.isCount(),
            query.cursor()));
  }

  static List<SortField> indexFields(List<String> fields) {
    return valid("fields", () -> SortField.ofIndex(SortField.parse(fields)));
  }

  static QuerySpec.Result result(QueryResult page) {
    return new QuerySpec.Result(
        page.matches().stream()
            .map(match -> new QuerySpec.Row(match.objectId(), Outcomes.element(match.value())))
            .toList(),
        page.count(),
        page.next(),
        SortField.format(page.index()),
        page.examined());
  }

  static List<IndexInfo> indexes(List<IndexStatus> indexes) {
    return indexes.stream()
        .map(index -> new IndexInfo(SortField.format(index.fields()), index.isReady()))
        .toList();
  }

  private static Filter filter(io.miso.sdk.Filter filter) {
    return new Filter(
        Filter.Kind.valueOf(filter.kind().name()),
        JsonPointer.parse(filter.path()),
        filter.operands().stream().map(NodeUpdates::inner).toList(),
        filter.parts().stream().map(NodeQueries::filter).toList());
  }

  private static <T> T valid(String field, Supplier<T> convert) {
    try {
      return convert.get();
    } catch (IllegalArgumentException e) {
      throw new MisoException.InvalidRequest(field, field + ": " + e.getMessage(), e);
    }
  }
}
