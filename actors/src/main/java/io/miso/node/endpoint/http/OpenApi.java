package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the routes as an OpenAPI 3.1 document. */
final class OpenApi {
  static final String FILE = "openapi.json";
  static final String PATH = "/v1/" + FILE;

  /** The keyword that gives the schema of the JSON in a string. */
  static final String CONTENT_SCHEMA = "contentSchema";

  private static final String JSON = "application/json";
  private static final String BEARER = "bearer";

  private OpenApi() {}

  static Object document(List<Route> routes, boolean needsToken) {
    Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
    for (Route route : routes) {
      paths
          .computeIfAbsent("/v1/" + String.join("/", route.template()), path -> object())
          .put(route.method().value().toLowerCase(Locale.ROOT), operation(route));
    }
    Object token = object("type", "http", "scheme", BEARER, "bearerFormat", "JWT");
    return object(
        "openapi",
        "3.1.0",
        "info",
        object(
            "title",
            "MISO",
            "version",
            "1",
            "description",
            "Reads and writes the CRDTs of a MISO node."),
        "security",
        needsToken ? List.of(object(BEARER, List.of())) : List.of(),
        "paths",
        paths,
        "components",
        object(
            "schemas", Schemas.components(),
            "parameters", sharedParameters(),
            "responses", problems(),
            "securitySchemes", object(BEARER, token)));
  }

  private static Object operation(Route route) {
    Map<String, Object> operation = object(
        "operationId", route.id(),
        "summary", route.summary(),
        "tags", route.types().isEmpty() ? List.of("Objects") : Types.labels(route.types()),
        "parameters", parameters(route));
    if (route.hasBody()) {
      operation.put(
          "requestBody",
          object(
              "required", route.parameters().stream().anyMatch(Parameter::isRequired),
              "content", content(JSON, JsonType.objectOf(route.parameters()).schema())));
    }
    if (!route.bodies().isEmpty()) {
      Map<String, Object> content = object();
      route
          .bodies()
          .forEach(
              (type, body) -> content.put(type, object("schema", body.type().schema())));
      operation.put("requestBody", object("required", true, "content", content));
    }
    operation.put("responses", responses(route));
    return operation;
  }

  private static List<Object> parameters(Route route) {
    List<Object> parameters = new ArrayList<>();
    for (String segment : route.template()) {
      if (segment.equals(Route.TYPE)) {
        Object labels = object("type", "string", "enum", Types.labels(route.types()));
        parameters.add(parameter("type", "path", labels, "The type of the CRDT or map field."));
      } else if (segment.startsWith("{")) {
        parameters.add(ref("parameters", segment.substring(1, segment.length() - 1)));
      }
    }
    route.queryParameters().forEach(each -> parameters.add(parameter(each, "query")));
    if (route.kind() == Route.Kind.WRITE) {
      parameters.add(ref("parameters", IdempotencyKeys.HEADER.name()));
    }
    if (EntityTags.guard(route)) {
      parameters.add(ref("parameters", EntityTags.IF_MATCH.name()));
      parameters.add(ref("parameters", EntityTags.IF_NONE_MATCH.name()));
    }
    return parameters;
  }

  private static Object sharedParameters() {
    Object name = JsonType.nonEmptyString().schema();
    return object(
        "function",
        parameter("function", "path", name, "The function that owns the data."),
        "object",
        parameter("object", "path", name, "The object's id, or - for the default object."),
        "name",
        parameter("name", "path", name, "The name of the CRDT."),
        IdempotencyKeys.HEADER.name(),
        parameter(IdempotencyKeys.HEADER, "header"),
        EntityTags.IF_MATCH.name(),
        parameter(EntityTags.IF_MATCH, "header"),
        EntityTags.IF_NONE_MATCH.name(),
        parameter(EntityTags.IF_NONE_MATCH, "header"));
  }

  private static Object parameter(Parameter<?> parameter, String in) {
    Map<String, Object> described =
        parameter(parameter.name(), in, parameter.type().schema(), parameter.description());
    described.put("required", parameter.isRequired());
    Object json = ((Map<?, ?>) parameter.type().schema()).get(CONTENT_SCHEMA);
    if (json != null) {
      described.remove("schema");
      described.put("content", content(JSON, json));
    }
    return described;
  }

  private static Map<String, Object> parameter(
      String name, String in, Object schema, String description) {
    return object(
        "name",
        name,
        "in",
        in,
        "required",
        in.equals("path"),
        "description",
        description,
        "schema",
        schema);
  }

  private static Object responses(Route route) {
    String mediaType = route.kind() == Route.Kind.WATCH ? "text/event-stream" : JSON;
    Map<String, Object> responses = object(
        "200", object("description", "Success", "content", content(mediaType, route.result())));
    if (EntityTags.describe(route)) {
      responses.put(
          "304", object("description", "The value still has an ETag that If-None-Match lists"));
    }
    problems().keySet().forEach(status -> responses.put(status, ref("responses", status)));
    return responses;
  }

  private static Map<String, Object> problems() {
    Map<String, Object> responses = new TreeMap<>();
    Arrays.stream(ProblemType.values())
        .collect(Collectors.groupingBy(
            type -> String.valueOf(type.status()),
            Collectors.mapping(ProblemType::title, Collectors.joining("; "))))
        .forEach((status, titles) -> responses.put(
            status,
            object(
                "description", titles, "content", content(Problem.MEDIA_TYPE, Schemas.PROBLEM))));
    return responses;
  }

  private static Object content(String mediaType, Object schema) {
    return object(mediaType, object("schema", schema));
  }

  private static Object ref(String section, String name) {
    return object("$ref", "#/components/" + section + "/" + name);
  }
}
