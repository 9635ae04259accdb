package io.miso.node.endpoint.http;

import static akka.http.javadsl.model.HttpMethods.DELETE;
import static akka.http.javadsl.model.HttpMethods.GET;
import static akka.http.javadsl.model.HttpMethods.POST;
import static io.miso.node.endpoint.http.JsonWriter.object;
import static io.miso.node.endpoint.http.ResultForm.VALUE;

import akka.http.javadsl.model.HttpMethod;
import io.miso.crdt.Deadlines;
import io.miso.node.endpoint.http.Route.Kind;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The routes that list, delete, expire and synchronize whole objects. */
record ObjectRoutes(Deliveries deliveries) {
  private static final int DEFAULT_LIMIT = 100;

  static final Parameter<String> PREFIX =
      Parameter.optional("prefix", JsonType.STRING, "Selects the names that start with this text.");
  private static final Parameter<String> CURSOR =
      Parameter.optional("cursor", JsonType.STRING, "The value of next in the previous page.");
  private static final Parameter<Integer> LIMIT = Parameter.optional(
      "limit",
      JsonType.smallInteger(1, 1_000),
      "The maximum page size; 100 by default. A page can be shorter even if it is not the last.");

  private static final Object COUNT = Schemas.record(object(VALUE, Schemas.INTEGER));

  List<Route> routes() {
    List<Parameter<?>> paging = List.of(PREFIX, CURSOR, LIMIT);
    Object named = Schemas.record(object("name", Schemas.STRING, "type", Schemas.TYPE));
    return List.of(
        route(
            "listObjects",
            GET,
            "{function}/objects",
            Kind.READ,
            paging,
            page(Schemas.STRING),
            "Returns a page of the ids of the function's objects on this node.",
            ObjectRoutes::objects),
        route(
            "listNames",
            GET,
            "{function}/{object}/names",
            Kind.READ,
            paging,
            page(named),
            "Returns a page of the object's CRDTs.",
            ObjectRoutes::names),
        route(
            "deleteObject",
            DELETE,
            "{function}/{object}/names",
            Kind.WRITE,
            List.of(),
            COUNT,
            "Deletes all CRDTs of the object. Returns the number that had content.",
            request -> value(request.node().deleteObject(request.object()))),
        route(
            "deleteName",
            DELETE,
            "{function}/{object}/names/{name}",
            Kind.WRITE,
            List.of(),
            Schemas.record(object(VALUE, Schemas.BOOLEAN)),
            "Deletes a CRDT of any type. Returns true if it had content.",
            request -> value(request.node().delete(request.object(), request.name()))),
        expiry(
            "expire",
            "Sets the TTL",
            List.of(CrdtOperations.TTL),
            given -> new Update.Expire(given.get(CrdtOperations.TTL), true)),
        expiry(
            "expireAt",
            "Sets the expiry time",
            List.of(CrdtOperations.TIME),
            given -> new Update.Expire(given.get(CrdtOperations.TIME), false)),
        expiry(
            "persist",
            "Removes the expiry time",
            List.of(),
            given -> new Update.Expire(Deadlines.NEVER, false)),
        route(
            "sync",
            POST,
            "{function}/{object}/sync",
            Kind.READ,
            List.of(Deliveries.SCOPE, Deliveries.TIMEOUT),
            Schemas.REPORT,
            "Waits until the peers have this node's state of the object.",
            deliveries::sync));
  }

  private static Route expiry(
      String name,
      String action,
      List<Parameter<?>> parameters,
      Function<Arguments, Update.Expire> end) {
    return route(
        name + "Object",
        POST,
        "{function}/{object}/" + name,
        Kind.WRITE,
        parameters,
        COUNT,
        action + " of all CRDTs of the object. Returns the number that have content.",
        request -> value(request
            .node()
            .expireObject(request.object(), end.apply(request.arguments()), Deadline.NONE)));
  }

  private static Route route(
      String id,
      HttpMethod method,
      String path,
      Kind kind,
      List<Parameter<?>> parameters,
      Object result,
      String summary,
      Function<Request, CompletionStage<?>> handler) {
    return new Route(
        id,
        method,
        List.of(path.split("/", -1)),
        List.of(),
        summary,
        kind,
        parameters,
        result,
        request -> handler.apply(request).thenApply(Responses::small));
  }

  private static CompletionStage<?> value(CompletionStage<?> result) {
    return result.thenApply(value -> object(VALUE, value));
  }

  private static CompletionStage<?> objects(Request request) {
    Arguments given = request.arguments();
    String function = request.function();
    return request
        .node()
        .objectIds(
            function, given.get(PREFIX, ""), given.get(CURSOR, ""), given.get(LIMIT, DEFAULT_LIMIT))
        .thenApply(page -> page(
            page.objectIds().stream()
                .map(id -> ObjectIds.format(new ObjectKey(function, id)))
                .toList(),
            page.next()));
  }

  private static CompletionStage<?> names(Request request) {
    Arguments given = request.arguments();
    return request
        .node()
        .names(
            request.object(),
            given.get(PREFIX, ""),
            given.get(CURSOR, ""),
            given.get(LIMIT, DEFAULT_LIMIT))
        .thenApply(page -> page(
            page.crdts().stream()
                .map(key -> object(
                    "name",
                    key.name(),
                    "type",
                    TypeViews.listed(key.type(), true).label()))
                .toList(),
            page.next()));
  }

  private static Object page(List<?> items, Optional<String> next) {
    return object(VALUE, items, "next", next.isPresent() ? next.get() : JsonWriter.NULL);
  }

  private static Object page(Object item) {
    return Schemas.record(
        object(VALUE, Schemas.arrayOf(item), "next", Schemas.orNull(Schemas.STRING)));
  }
}
