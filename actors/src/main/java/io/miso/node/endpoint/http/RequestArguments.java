package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.MediaType;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.Query;
import akka.http.scaladsl.model.IllegalUriException;
import akka.util.ByteString;
import java.util.Map;
import java.util.Set;

/** Reads a route's arguments from the JSON body of a POST, or from the query of another method. The body of a PUT or PATCH is one argument. */
final class RequestArguments {
  /** The types of a JSON body: its own, the default of curl and PHP, and that of a request without a Content-Type. */
  private static final Set<String> ACCEPTED = Set.of(
      name(MediaTypes.APPLICATION_JSON),
      name(MediaTypes.APPLICATION_X_WWW_FORM_URLENCODED),
      name(MediaTypes.APPLICATION_OCTET_STREAM));

  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  private RequestArguments() {}

  /**
   * Decodes the arguments.
   *
   * @throws Problem if they are invalid, or in the wrong part of the request
   */
  static Arguments of(Route route, HttpRequest request, ByteString body) {
    if (route.method().equals(HttpMethods.PUT) || route.method().equals(HttpMethods.PATCH)) {
      Parameter<?> parameter = bodyParameter(route, request);
      if (body.isEmpty()) {
        throw Problem.invalid("body", "must not be empty for " + route.method().value());
      }
      return Arguments.of(route.queryParameters(), query(request))
          .with(parameter, JsonReader.parse(body), "body");
    }
    if (!route.hasBody()) {
      if (!body.isEmpty()) {
        throw Problem.invalid("body", "must be empty for " + route.method().value());
      }
      Query query = query(request);
      query.get(ObjectRoutes.PREFIX.name()).ifPresent(prefix -> requireUtf8("prefix", prefix));
      return Arguments.of(route.parameters(), query);
    }
    if (!query(request).toList().isEmpty()) {
      throw Problem.invalid("query", "must be empty; a POST has its arguments in a JSON body");
    }
    if (!body.isEmpty()) {
      checkFormat(request);
    }
    Map<?, ?> members = JsonType.members(JsonReader.parse(body), "");
    return new Arguments(route.parameters(), members, "");
  }

  /**
   * Checks decoded text from a URL. The decoder replaces invalid bytes with U+FFFD, so that different names in another encoding would be equal.
   *
   * @throws Problem if the text has that character
   */
  static void requireUtf8(String field, String text) {
    if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      throw Problem.invalid(field, "is not valid UTF-8; percent-encode the text's UTF-8 bytes");
    }
  }

  private static Query query(HttpRequest request) {
    try {
      return request.getUri().rawQueryString().orElse("").isEmpty()
          ? Query.EMPTY
          : request.getUri().query();
    } catch (IllegalUriException e) {
      throw Problem.invalid("query", "is malformed; percent-encode its names and values");
    }
  }

  private static Parameter<?> bodyParameter(Route route, HttpRequest request) {
    String type = name(request.entity().getContentType().mediaType());
    Parameter<?> parameter =
        route.bodies().get(ACCEPTED.contains(type) ? name(MediaTypes.APPLICATION_JSON) : type);
    if (parameter == null) {
      throw new Problem(
          ProblemType.UNSUPPORTED_MEDIA_TYPE,
          "the body has the type " + Problem.quote(type) + "; send Content-Type: "
              + String.join(" or ", route.bodies().keySet()));
    }
    checkEncoding(request);
    return parameter;
  }

  private static void checkFormat(HttpRequest request) {
    String type = name(request.entity().getContentType().mediaType());
    if (!ACCEPTED.contains(type)) {
      throw new Problem(
          ProblemType.UNSUPPORTED_MEDIA_TYPE,
          "the body has the type " + Problem.quote(type) + "; send Content-Type: application/json");
    }
    checkEncoding(request);
  }

  private static void checkEncoding(HttpRequest request) {
    String encoding =
        request.getHeader("content-encoding").map(HttpHeader::value).orElse("identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      throw new Problem(ProblemType.UNSUPPORTED_MEDIA_TYPE, "the body must not be compressed");
    }
  }

  private static String name(MediaType type) {
    return type.mainType() + "/" + type.subType();
  }
}
