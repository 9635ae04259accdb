package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.miso.crdt.CrdtType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One method and path of the API.
 *
 * @param template the path segments after {@code /v1}; one in braces is a variable
 * @param types the types that the variable {@code {type}} matches, or the one type that the path names
 * @param parameters in the body of a POST, and otherwise in the query, except for the {@link #bodies}
 * @param result the schema of the response, or of each event's data
 */
record Route(
    String id,
    HttpMethod method,
    List<String> template,
    List<CrdtType> types,
    String summary,
    Kind kind,
    List<Parameter<?>> parameters,
    Object result,
    Function<Request, CompletionStage<HttpResponse>> handler) {

  static final String FUNCTION = "{function}";
  static final String OBJECT = "{object}";
  static final String TYPE = "{type}";
  static final String NAME = "{name}";

  /** The access that a route needs to the function's data. */
  enum Kind {
    READ,
    WRITE,
    WATCH
  }

  boolean hasBody() {
    return method.equals(HttpMethods.POST);
  }

  /** Returns the parameter that the whole body is, by its media type. */
  Map<String, Parameter<?>> bodies() {
    return DocumentOperations.bodies(method);
  }

  List<Parameter<?>> queryParameters() {
    return hasBody()
        ? List.of()
        : parameters.stream().filter(each -> !bodies().containsValue(each)).toList();
  }

  boolean matches(List<String> segments) {
    if (segments.size() != template.size()) {
      return false;
    }
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (!matches(template.get(i), segments.get(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(String expected, String segment) {
    if (expected.equals(TYPE)) {
      return Types.find(segment).filter(types::contains).isPresent();
    }
    return expected.startsWith("{") ? !segment.isEmpty() : expected.equals(segment);
  }
}
