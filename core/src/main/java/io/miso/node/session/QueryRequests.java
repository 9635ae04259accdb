package io.miso.node.session;

import io.miso.grpc.session.v1.DocumentIndexes;
import io.miso.grpc.session.v1.IndexRequest;
import io.miso.grpc.session.v1.QueryPage;
import io.miso.grpc.session.v1.QueryRequest;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Query;
import io.miso.node.operation.SortField;
import io.miso.node.operation.WatchedNames;
import io.miso.node.session.frame.QueryCodec;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Executes the queries and index requests of one session. The methods throw a {@link FieldFault} for an invalid request. */
record QueryRequests(NodeOperations node, KeyCodec keys) {
  /** A page is a copy, unlike other results. A query therefore counts as this many operations in flight. */
  static final int WEIGHT = 64;

  static WatchedNames live(QueryRequest request, KeyCodec keys) {
    Query query = decode(request, keys);
    return valid("query", () -> new WatchedNames.Matching(query));
  }

  private static Query decode(QueryRequest request, KeyCodec keys) {
    keys.checked("name", request.getName());
    if (!request.getIdPrefix().isEmpty()) {
      keys.checked("id_prefix", request.getIdPrefix());
    }
    return valid("query", () -> QueryCodec.decode(request));
  }

  CompletionStage<QueryPage> query(QueryRequest request) {
    return node.query(function(), decode(request, keys)).thenApply(QueryCodec::encode);
  }

  CompletionStage<DocumentIndexes> indexes(IndexRequest request) {
    String name = keys.checked("name", request.getName());
    return switch (request.getAction()) {
      case LIST -> node.indexes(function(), name).thenApply(QueryCodec::encode);
      case CREATE ->
        node.defineIndex(function(), name, fields(request), true).thenApply(QueryCodec::encode);
      case DROP ->
        node.defineIndex(function(), name, fields(request), false).thenApply(QueryCodec::encode);
      case UNRECOGNIZED -> throw new FieldFault("action", "unknown action");
    };
  }

  private String function() {
    return keys.object("").function();
  }

  private static List<SortField> fields(IndexRequest request) {
    return valid("fields", () -> SortField.ofIndex(SortField.parse(request.getFieldsList())));
  }

  private static <T> T valid(String field, Supplier<T> decode) {
    try {
      return decode.get();
    } catch (IllegalArgumentException e) {
      throw new FieldFault(field, String.valueOf(e.getMessage()));
    }
  }
}
