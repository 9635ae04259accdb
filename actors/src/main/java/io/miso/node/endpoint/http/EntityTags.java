package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import io.miso.crdt.Value;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The headers {@code ETag}, {@code If-Match} and {@code If-None-Match} (RFC 9110, section 13). An entity tag is a CRDT's version in quotes. */
final class EntityTags {
  static final String VERSION_PATTERN = "[!#-+.-~-]{1," + Condition.MAX_VERSION_LENGTH + "}";

  /** A shell removes the quotes of a pasted tag, and the operation {@code version} returns none. */
  private static final String UNQUOTED_PATTERN = "[0-9a-f]{1," + Condition.MAX_VERSION_LENGTH + "}";

  static final Parameter<String> IF_MATCH = Parameter.optional(
      "If-Match",
      JsonType.matching(
          "(\"" + VERSION_PATTERN + "\"|" + UNQUOTED_PATTERN + ")",
          "one entity tag, as in the ETag of a GET"),
      "Applies the write only if the CRDT still has this ETag.");
  static final Parameter<String> IF_NONE_MATCH = Parameter.optional(
      "If-None-Match",
      JsonType.matching("[*]", "* on a write").describedBy("enum", List.of("*")),
      "With *, applies the write only if the CRDT or map field is absent.");

  private EntityTags() {}

  /** Returns true if the route writes one CRDT. */
  static boolean guard(Route route) {
    return route.kind() == Route.Kind.WRITE && !route.types().isEmpty();
  }

  /** Returns true if the route is the GET of a CRDT's own URL. */
  static boolean describe(Route route) {
    return route.kind() == Route.Kind.READ
        && !route.types().isEmpty()
        && route.method().equals(HttpMethods.GET);
  }

  /** @throws Problem if a route would ignore a condition of the request */
  static void check(Route route, HttpRequest request) {
    for (Parameter<String> header : List.of(IF_MATCH, IF_NONE_MATCH)) {
      if (route.kind() == Route.Kind.WRITE
          && !guard(route)
          && value(request, header).isPresent()) {
        throw Problem.invalid(
            header.name(),
            "applies only to a write of one CRDT; in a batch, use the operations requireUnchanged and requireAbsent");
      }
    }
  }

  /** Returns the request's conditions as text, so that requests can be compared. */
  static List<String> texts(HttpRequest request) {
    return List.of(
        value(request, IF_MATCH).orElse(""), value(request, IF_NONE_MATCH).orElse(""));
  }

  /** Adds the conditions of a write. */
  static void addConditions(HttpRequest request, CrdtCall call, Guards guards) {
    decoded(request, IF_MATCH)
        .map(tag -> new Condition.Unchanged(tag.replace("\"", "")))
        .ifPresent(unchanged -> guards.add(IF_MATCH.name(), require(call, unchanged)));
    decoded(request, IF_NONE_MATCH)
        .ifPresent(any ->
            guards.add(IF_NONE_MATCH.name(), require(call, new Condition.Absent(call.path()))));
  }

  private static List<BatchStep> require(CrdtCall call, Condition condition) {
    return List.of(new BatchStep(call.key(), new Step.Require(condition)));
  }

  /**
   * Evaluates the conditions of a GET. Returns the response 304, or empty if the value has to be sent.
   *
   * @throws Problem if {@code If-Match} does not match
   */
  static Optional<HttpResponse> notModified(HttpRequest request, StepResult version) {
    Optional<String> tag = tag(version);
    if (value(request, IF_MATCH).filter(list -> !matches(list, tag)).isPresent()) {
      throw new Problem(
          ProblemType.CONDITION_FAILED,
          IF_MATCH.name(),
          "the value has another version",
          Problem.Effect.NONE);
    }
    return value(request, IF_NONE_MATCH)
        .filter(list -> matches(list.replace("W/\"", "\""), tag))
        .map(list -> tagged(HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED), version));
  }

  private static boolean matches(String list, Optional<String> tag) {
    return tag.filter(own -> list.equals("*")
            ? !own.equals(quoted(Condition.ABSENT_VERSION))
            : Arrays.stream(list.split(","))
                .map(String::strip)
                .anyMatch(each -> own.equals(each) || own.equals(quoted(each))))
        .isPresent();
  }

  /** Adds the result of {@link Step.Look#VERSION}. A primary of release 0.5 has none. */
  static HttpResponse tagged(HttpResponse response, StepResult version) {
    return tag(version)
        .map(tag -> response.addHeader(RawHeader.create("ETag", tag)))
        .orElse(response);
  }

  private static Optional<String> tag(StepResult version) {
    return version instanceof StepResult.Element element
            && element.value() instanceof Value.Text text
        ? Optional.of(quoted(text.value()))
        : Optional.empty();
  }

  private static String quoted(String version) {
    return '"' + version + '"';
  }

  private static Optional<String> decoded(HttpRequest request, Parameter<String> header) {
    return value(request, header)
        .map(text -> header.type().decoder().decode(Value.of(text), header.name()));
  }

  /** Joins the lines of a header into one list. */
  private static Optional<String> value(HttpRequest request, Parameter<String> header) {
    String all = null;
    for (HttpHeader each : request.getHeaders()) {
      if (each.name().equalsIgnoreCase(header.name())) {
        all = all == null ? each.value() : all + ", " + each.value();
      }
    }
    return Optional.ofNullable(all);
  }
}
