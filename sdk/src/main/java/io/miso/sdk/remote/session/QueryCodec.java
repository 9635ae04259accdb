package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.DocumentIndexes;
import io.miso.grpc.session.v1.QueryFilter;
import io.miso.grpc.session.v1.QueryPage;
import io.miso.grpc.session.v1.QueryRequest;
import io.miso.sdk.Filter;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.binding.QuerySpec;
import java.util.List;

/** Converts queries to protocol messages, and their responses to results. */
public final class QueryCodec {
  /** The protocol revision that has queries. */
  static final int REVISION = 3;

  private QueryCodec() {}

  public static QueryRequest encode(QuerySpec query) {
    return QueryRequest.newBuilder()
        .setName(query.name())
        .setIdPrefix(query.idPrefix())
        .setFilter(encode(query.filter()))
        .addAllOrder(query.order())
        .setLimit(query.limit())
        .setCount(query.isCount())
        .setCursor(query.cursor())
        .build();
  }

  public static QuerySpec.Result decode(QueryPage page) {
    return new QuerySpec.Result(
        page.getMatchesList().stream()
            .map(match ->
                new QuerySpec.Row(match.getObjectId(), ElementCodec.decode(match.getValue())))
            .toList(),
        page.getCount(),
        page.getNext(),
        page.getIndexList(),
        page.getExamined());
  }

  public static List<IndexInfo> decode(DocumentIndexes indexes) {
    return indexes.getIndexesList().stream()
        .map(index -> new IndexInfo(index.getFieldsList(), index.getReady()))
        .toList();
  }

  private static QueryFilter encode(Filter filter) {
    QueryFilter.Builder encoded = QueryFilter.newBuilder()
        .setKind(QueryFilter.Kind.valueOf(filter.kind().name()))
        .setPath(filter.path());
    filter.operands().forEach(operand -> encoded.addOperands(ElementCodec.value(operand)));
    filter.parts().forEach(part -> encoded.addParts(encode(part)));
    return encoded.build();
  }
}
