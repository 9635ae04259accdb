package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpRequest;
import io.miso.crdt.CrdtType;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.security.Caller;
import java.util.List;

/**
 * A routed, authorized and validated request.
 *
 * @param segments the decoded path after {@code /v1}
 * @param node the node's operations, restricted to the caller's permissions
 */
record Request(
    HttpRequest http,
    Route route,
    List<String> segments,
    Arguments arguments,
    Caller caller,
    NodeOperations node) {

  String function() {
    return variable(Route.FUNCTION);
  }

  /** Returns the default object if the route concerns the whole function. */
  ObjectKey object() {
    return route.template().contains(Route.OBJECT)
        ? ObjectIds.parse(function(), variable(Route.OBJECT))
        : ObjectKey.defaultOf(function());
  }

  String name() {
    return variable(Route.NAME);
  }

  CrdtType type() {
    return route.template().contains(Route.TYPE)
        ? Types.find(variable(Route.TYPE)).orElseThrow()
        : route.types().get(0);
  }

  private String variable(String name) {
    return segments.get(route.template().indexOf(name));
  }
}
