package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;
import static io.miso.node.endpoint.http.Parameter.optional;
import static io.miso.node.endpoint.http.Parameter.required;
import static io.miso.node.endpoint.http.ResultForm.VALUE;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import io.miso.node.endpoint.http.Route.Kind;
import io.miso.node.operation.Filter;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.SortField;
import io.miso.node.operation.WatchedNames;
import io.miso.node.settings.Names;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The routes of queries, live queries and indexes. */
record QueryRoutes(Names names, Responses responses, Watches watches) {
  private static final int DEFAULT_LIMIT = 100;

  private static final Parameter<String> NAME =
      required("name", JsonType.nonEmptyString(), "The name of the documents.");
  private static final Parameter<String> ID_PREFIX =
      optional("idPrefix", JsonType.STRING, "Selects the objects whose ids start with this text.");
  private static final Parameter<Filter> FILTER =
      optional("filter", Filters.TYPE, "Selects the documents; all by default.");
  private static final Parameter<List<SortField>> ORDER = optional(
      "order", sortFields(0), "JSON pointers, each after a minus sign if it is descending.");
  private static final Parameter<Integer> LIMIT = optional(
      "limit",
      JsonType.smallInteger(1, Query.MAX_PAGE),
      "The maximum page size; 100 by default. A page can be shorter even if it is not the last.");
  private static final Parameter<String> CURSOR =
      optional("cursor", JsonType.STRING, "The value of next in the previous page.");
  private static final Parameter<List<SortField>> FIELDS =
      required("fields", sortFields(1), "The fields of the index, written as in an order.");

  private static final Parameter<Filter> LIVE_FILTER = asText(FILTER);
  private static final Parameter<List<SortField>> LIVE_ORDER = asText(ORDER);
  private static final Parameter<Integer> LIVE_LIMIT = optional(
      "limit", JsonType.smallInteger(1, Query.MAX_LIVE), "Follows only this many first documents.");

  private static final Object INDEX = Schemas.arrayOf(Schemas.STRING);
  private static final Object INDEXES = Schemas.record(object(
      VALUE, Schemas.arrayOf(Schemas.record(object("fields", INDEX, "ready", Schemas.BOOLEAN)))));

  List<Route> routes() {
    Object match =
        Schemas.record(object("object", Schemas.STRING, VALUE, Schemas.orNull(Schemas.ELEMENT)));
    return List.of(
        route(
            "query",
            HttpMethods.POST,
            Kind.READ,
            List.of(NAME, ID_PREFIX, FILTER, ORDER, LIMIT, CURSOR),
            Schemas.record(object(
                VALUE,
                Schemas.arrayOf(match),
                "next",
                Schemas.orNull(Schemas.STRING),
                "index",
                INDEX,
                "examined",
                Schemas.INTEGER)),
            "Returns a page of the function's documents that match a filter.",
            this::find),
        route(
            "count",
            HttpMethods.POST,
            Kind.READ,
            List.of(NAME, ID_PREFIX, FILTER),
            Schemas.record(object(VALUE, Schemas.INTEGER, "index", INDEX)),
            "Returns the number of the function's documents that match a filter.",
            request -> count(request, query(request, FILTER, ORDER, 0, true), 0)),
        watches.route(
            "watchQuery",
            List.of(Route.FUNCTION, "watch"),
            List.of(),
            "Streams the matching documents, and then each one that enters, changes or leaves.",
            List.of(NAME, ID_PREFIX, LIVE_FILTER, LIVE_ORDER, LIVE_LIMIT),
            request -> new WatchedNames.Matching(query(
                request, LIVE_FILTER, LIVE_ORDER, request.arguments().get(LIVE_LIMIT, 0), false))),
        route(
            "indexes",
            HttpMethods.GET,
            Kind.READ,
            List.of(NAME),
            INDEXES,
            "Returns the indexes on the documents of a name.",
            request -> respond(request.node().indexes(request.function(), name(request, NAME)))),
        definition("createIndex", "Creates an index on all nodes, unless it exists.", true),
        definition("dropIndex", "Drops an index on all nodes, if it exists.", false));
  }

  private Route definition(String id, String summary, boolean exists) {
    return route(
        id,
        HttpMethods.POST,
        Kind.WRITE,
        List.of(NAME, FIELDS),
        INDEXES,
        summary + " Returns the indexes of the name.",
        request -> respond(request
            .node()
            .defineIndex(
                request.function(), name(request, NAME), request.arguments().get(FIELDS), exists)));
  }

  private static Route route(
      String id,
      HttpMethod method,
      Kind kind,
      List<Parameter<?>> parameters,
      Object result,
      String summary,
      Function<Request, CompletionStage<HttpResponse>> handler) {
    return new Route(
        id,
        method,
        List.of(Route.FUNCTION, id),
        List.of(),
        summary,
        kind,
        parameters,
        result,
        handler);
  }

  private CompletionStage<HttpResponse> find(Request request) {
    Query query =
        query(request, FILTER, ORDER, request.arguments().get(LIMIT, DEFAULT_LIMIT), false);
    return request
        .node()
        .query(request.function(), query)
        .thenCompose(page -> responses.of(() -> json(request.function(), page), true, false));
  }

  private static Map<String, Object> json(String function, QueryResult page) {
    return object(
        VALUE,
        page.matches().stream()
            .map(match -> object(
                "object",
                ObjectIds.format(new ObjectKey(function, match.objectId())),
                VALUE,
                match.value()))
            .toList(),
        "next",
        page.next().isEmpty() ? JsonWriter.NULL : page.next(),
        "index",
        SortField.format(page.index()),
        "examined",
        page.examined());
  }

  private static CompletionStage<HttpResponse> count(Request request, Query query, long before) {
    return request.node().query(request.function(), query).thenCompose(page -> {
      long count = before + page.count();
      return page.next().isEmpty()
          ? CompletableFuture.completedStage(
              Responses.small(object(VALUE, count, "index", SortField.format(page.index()))))
          : count(request, query.page(0, page.next()), count);
    });
  }

  private static CompletionStage<HttpResponse> respond(CompletionStage<List<IndexStatus>> indexes) {
    return indexes.thenApply(all -> Responses.small(object(
        VALUE,
        all.stream()
            .map(index ->
                object("fields", SortField.format(index.fields()), "ready", index.isReady()))
            .toList())));
  }

  private Query query(
      Request request,
      Parameter<Filter> filter,
      Parameter<List<SortField>> order,
      int limit,
      boolean isCount) {
    Arguments given = request.arguments();
    return Filters.accepted(
        CURSOR.name(),
        () -> new Query(
            name(request, NAME),
            name(request, ID_PREFIX),
            given.get(filter, Filter.ALL),
            given.get(order, List.of()),
            limit,
            isCount,
            given.get(CURSOR, "")));
  }

  private String name(Request request, Parameter<String> parameter) {
    String name = request.arguments().get(parameter, "");
    if (!request.route().hasBody()) {
      RequestArguments.requireUtf8(parameter.name(), name);
    }
    if (!name.isEmpty()) {
      names.faultOf(name).ifPresent(fault -> {
        throw Problem.invalid(parameter.name(), fault);
      });
    }
    return name;
  }

  private static JsonType<List<SortField>> sortFields(int min) {
    JsonType<SortField> one = new JsonType<>(
        Schemas.anyOf(sortField(""), sortField("-")),
        (tree, field) -> Problem.checked(
            field,
            () -> SortField.parse(List.of(JsonType.STRING.decoder().decode(tree, field)))
                .get(0)));
    JsonType<List<SortField>> all =
        one.array(min, SortField.MAX_FIELDS).describedBy("uniqueItems", true);
    return new JsonType<>(
        all.schema(),
        (tree, field) ->
            Filters.accepted(field, () -> SortField.checked(all.decoder().decode(tree, field))));
  }

  private static Object sortField(String sign) {
    return object(
        "type", "string",
        "pattern", "^" + sign + Schemas.POINTER_PATTERN + "$",
        "maxLength", sign.length() + SortField.MAX_LENGTH);
  }

  /** Returns the query parameter whose text is the JSON of a body's member. A browser's EventSource cannot send a body. */
  private static <T> Parameter<T> asText(Parameter<T> member) {
    JsonType<T> type = new JsonType<>(
        object("type", "string", OpenApi.CONTENT_SCHEMA, member.type().schema()), (tree, field) -> {
          String text = JsonType.STRING.decoder().decode(tree, field);
          RequestArguments.requireUtf8(field, text);
          return member.type().decoder().decode(parse(text, field), field);
        });
    return optional(member.name(), type, "JSON, as in a query. " + member.description());
  }

  private static Object parse(String json, String field) {
    try {
      return JsonReader.parse(ByteString.fromString(json));
    } catch (Problem malformed) {
      throw Problem.invalid(field, String.valueOf(malformed.getMessage()));
    }
  }
}
