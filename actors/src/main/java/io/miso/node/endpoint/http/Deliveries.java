package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Waits for peers to acknowledge writes, and reports which did. */
record Deliveries(Duration defaultTimeout) {

  static final Parameter<Duration> TIMEOUT = Parameter.optional(
      "timeoutMs",
      JsonType.integer(1, SyncResult.LONGEST_WAIT.toMillis()).map(Duration::ofMillis),
      "How long to wait for peers; by default the node's timeout for sync.");

  static final Parameter<SyncScope> SCOPE = Parameter.optional(
      "scope",
      JsonType.oneOf(SyncScope.class),
      "The sites to wait for: this one (the default), its parent too, or all.");

  private static final Parameter<Integer> NODES = Parameter.optional(
      "nodes",
      JsonType.smallInteger(0, Integer.MAX_VALUE),
      "The number of peers to wait for; by default, or if 0, all that run the function.");

  static final Parameter<Arguments> DELIVERY = Parameter.optional(
      "delivery",
      JsonType.objectOf(List.of(NODES, SCOPE, TIMEOUT)),
      "Delays the response until peers have the write, and adds a report to it.");

  /** Returns the members to add to the response of an applied write: a report if the request asked for one. The stage never fails. */
  CompletionStage<Map<String, Object>> await(Request request, Collection<CrdtKey> written) {
    Arguments asked = request.arguments().find(DELIVERY);
    if (asked == null || written.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    int nodes = asked.get(NODES, 0);
    return request
        .node()
        .deliverAll(
            written, asked.get(SCOPE, SyncScope.SITE), nodes, asked.get(TIMEOUT, defaultTimeout))
        .handle((result, failure) ->
            object(DELIVERY.name(), failure == null ? report(result, nodes) : untracked(failure)));
  }

  CompletionStage<Map<String, Object>> sync(Request request) {
    return request
        .node()
        .sync(
            request.object(),
            request.arguments().get(SCOPE, SyncScope.SITE),
            request.arguments().get(TIMEOUT, defaultTimeout))
        .thenApply(result -> report(result, 0));
  }

  /** @param nodes the number of peers that are enough; 0 for all */
  private static Map<String, Object> report(SyncResult result, int nodes) {
    return object(
        "enough", nodes == 0 ? result.complete() : result.acknowledged().size() >= nodes,
        "complete", result.complete(),
        "acknowledged", nodes(result.acknowledged()),
        "missing", nodes(result.missing()),
        "unreachable", nodes(result.unreachable()));
  }

  private static Map<String, Object> untracked(Throwable failure) {
    Map<String, Object> problem = Problem.of(failure).json();
    problem.put("applied", true);
    Map<String, Object> report = report(new SyncResult(List.of(), List.of(), List.of()), 0);
    report.putAll(object("enough", false, "complete", false, "problem", problem));
    return report;
  }

  private static List<Map<String, Object>> nodes(List<SyncResult.NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> object("id", node.nodeId(), "name", node.name(), "address", node.address()))
        .toList();
  }
}
