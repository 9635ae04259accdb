package io.miso.node.session.frame;

import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.DocumentIndex;
import io.miso.grpc.session.v1.DocumentIndexes;
import io.miso.grpc.session.v1.QueryFilter;
import io.miso.grpc.session.v1.QueryPage;
import io.miso.grpc.session.v1.QueryRequest;
import io.miso.node.operation.Filter;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.SortField;
import java.util.List;

/** Converts queries and their results from and to their messages, for sessions and for the relay. Decoding an invalid message throws {@link IllegalArgumentException}. */
public final class QueryCodec {
  private QueryCodec() {}

  public static Query decode(QueryRequest query) {
    return new Query(
        query.getName(),
        query.getIdPrefix(),
        query.hasFilter() ? decode(query.getFilter()) : Filter.ALL,
        SortField.parse(query.getOrderList()),
        StepCodec.unsigned(query.getLimit()),
        query.getCount(),
        query.getCursor());
  }

  public static QueryRequest encode(Query query) {
    return QueryRequest.newBuilder()
        .setName(query.name())
        .setIdPrefix(query.idPrefix())
        .setFilter(encode(query.filter()))
        .addAllOrder(SortField.format(query.order()))
        .setLimit(query.limit())
        .setCount(query.isCount())
        .setCursor(query.cursor())
        .build();
  }

  public static QueryResult decode(QueryPage page) {
    return new QueryResult(
        page.getMatchesList().stream()
            .map(match -> new QueryResult.Match(match.getObjectId(), decode(match.getValue())))
            .toList(),
        page.getCount(),
        page.getNext(),
        SortField.parse(page.getIndexList()),
        page.getExamined());
  }

  public static QueryPage encode(QueryResult result) {
    QueryPage.Builder page = QueryPage.newBuilder()
        .setCount(result.count())
        .setNext(result.next())
        .addAllIndex(SortField.format(result.index()))
        .setExamined(result.examined());
    result
        .matches()
        .forEach(match -> page.addMatchesBuilder()
            .setObjectId(match.objectId())
            .setValue(Values.encode(match.value())));
    return page.build();
  }

  public static List<IndexStatus> decode(DocumentIndexes indexes) {
    return indexes.getIndexesList().stream()
        .map(index -> new IndexStatus(SortField.parse(index.getFieldsList()), index.getReady()))
        .toList();
  }

  public static DocumentIndexes encode(List<IndexStatus> indexes) {
    return DocumentIndexes.newBuilder()
        .addAllIndexes(indexes.stream()
            .map(index -> DocumentIndex.newBuilder()
                .addAllFields(SortField.format(index.fields()))
                .setReady(index.isReady())
                .build())
            .toList())
        .build();
  }

  private static Filter decode(QueryFilter filter) {
    QueryFilter.Kind kind = filter.getKind();
    if (kind == QueryFilter.Kind.KIND_UNSPECIFIED || kind == QueryFilter.Kind.UNRECOGNIZED) {
      throw new IllegalArgumentException("invalid filter: unknown kind of test");
    }
    return new Filter(
        Filter.Kind.valueOf(kind.name()),
        JsonPointer.parse(filter.getPath()),
        filter.getOperandsList().stream().map(QueryCodec::decode).toList(),
        filter.getPartsList().stream().map(QueryCodec::decode).toList());
  }

  private static QueryFilter encode(Filter filter) {
    return QueryFilter.newBuilder()
        .setKind(QueryFilter.Kind.valueOf(filter.kind().name()))
        .setPath(filter.path().toString())
        .addAllOperands(filter.operands().stream().map(Values::encode).toList())
        .addAllParts(filter.parts().stream().map(QueryCodec::encode).toList())
        .build();
  }

  private static Value decode(io.miso.grpc.session.v1.Value value) {
    return value.hasNull() ? Value.nullValue() : Values.decode(value);
  }
}
