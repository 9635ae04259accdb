package io.miso.node.endpoint.http;

import akka.grpc.GrpcServiceException;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import io.miso.node.endpoint.call.CallLimitException;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error for the client, as problem details (RFC 9457). The one place that maps the node's refusals and failures to HTTP. */
final class Problem extends RuntimeException {
  static final String MEDIA_TYPE = "application/problem+json";

  private static final long serialVersionUID = 1;
  private static final Logger log = LoggerFactory.getLogger(Problem.class);
  private static final ContentType CONTENT_TYPE =
      MediaTypes.applicationBinary("problem+json", true).toContentType();
  private static final int MAX_QUOTED_CHARS = 60;

  /** Whether the failed request has changed data. */
  enum Effect {
    NONE,
    APPLIED,
    UNKNOWN
  }

  private final ProblemType type;
  private final String field;
  private final Effect effect;

  Problem(ProblemType type, String detail) {
    this(type, "", detail, Effect.NONE);
  }

  /**
   * Creates a problem.
   *
   * @param field the part of the request that caused it; empty if there is none
   */
  Problem(ProblemType type, String field, String detail, Effect effect) {
    super(detail, null, false, false);
    this.type = type;
    this.field = field;
    this.effect = effect;
  }

  static Problem invalid(String field, String detail) {
    return new Problem(ProblemType.INVALID_REQUEST, field, detail, Effect.NONE);
  }

  /** Runs the conversion of a field, and reports an {@link IllegalArgumentException} as an invalid request. */
  static <T> T checked(String field, Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (IllegalArgumentException e) {
      throw invalid(field, String.valueOf(e.getMessage()));
    }
  }

  /** Quotes text from a request for a message, and shortens it if it is long. */
  static String quote(String text) {
    return text.codePointCount(0, text.length()) <= MAX_QUOTED_CHARS
        ? "'" + text + "'"
        : "'" + text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARS)) + "...'";
  }

  /** Omits the refusal's field unless it is a name, because the node uses the field names of the gRPC services. */
  static Problem of(Refused refused, boolean isApplied) {
    ProblemType type = switch (refused.reason()) {
      case INVALID -> ProblemType.REJECTED;
      case WRONG_TYPE -> ProblemType.WRONG_TYPE;
      case OUT_OF_RANGE -> ProblemType.OUT_OF_RANGE;
      case RIGHTS -> ProblemType.INSUFFICIENT_RIGHTS;
      case LIMIT -> ProblemType.LIMIT_EXCEEDED;
      case BUSY -> ProblemType.BUSY;
      case NOT_ALLOWED -> ProblemType.NOT_ALLOWED;
      case LATE, UNAVAILABLE -> ProblemType.UNAVAILABLE;
      case INTERNAL -> ProblemType.INTERNAL;
      case CONDITION -> ProblemType.CONDITION_FAILED;
    };
    String field = switch (refused.field()) {
      case NameFields.FUNCTION -> "function";
      case NameFields.OBJECT -> "object";
      case NameFields.CRDT -> "name";
      default -> "";
    };
    return new Problem(type, field, refused.message(), isApplied ? Effect.APPLIED : Effect.NONE);
  }

  static Problem of(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return of(failure.getCause());
    }
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof Problem problem) {
      return problem;
    } else if (failure instanceof GrpcServiceException status) {
      return ofCall(status);
    } else if (failure instanceof NotAllowedException refused) {
      return refused.isNobody()
          ? new Problem(
              ProblemType.UNAUTHENTICATED,
              message + ". Over HTTP, send a token as 'Authorization: Bearer TOKEN'")
          : new Problem(ProblemType.NOT_ALLOWED, message);
    } else if (failure instanceof BusyException) {
      return new Problem(ProblemType.BUSY, message);
    } else if (failure instanceof LimitException) {
      return new Problem(ProblemType.LIMIT_EXCEEDED, message);
    } else if (failure instanceof UnavailableException) {
      return new Problem(ProblemType.UNAVAILABLE, "", message, Effect.UNKNOWN);
    } else if (failure instanceof UnconfirmedException) {
      return new Problem(ProblemType.INTERNAL, "", message, Effect.UNKNOWN);
    } else if (failure instanceof UnsavedException) {
      return new Problem(ProblemType.INTERNAL, "", message, Effect.APPLIED);
    }
    log.error("an HTTP request failed because of an internal error", failure);
    return new Problem(
        ProblemType.INTERNAL, "", "internal error; see the node's log", Effect.UNKNOWN);
  }

  /** Translates a failure of the checks that all calls share. */
  private static Problem ofCall(GrpcServiceException failure) {
    ProblemType type = failure instanceof CallLimitException limit
        ? switch (limit.kind()) {
          case HEADER_SIZE -> ProblemType.HEADERS_TOO_LARGE;
          case BODY_SIZE -> ProblemType.REQUEST_TOO_LARGE;
          case TIME -> ProblemType.REQUEST_TIMEOUT;
          case LOAD -> ProblemType.BUSY;
        }
        : ProblemType.INVALID_REQUEST;
    return new Problem(type, String.valueOf(failure.status().getDescription()));
  }

  /** Returns this problem for an operation of a batch, such as {@code operations[2]}. */
  Problem at(String operation) {
    return new Problem(
        type,
        field.isEmpty() ? operation : operation + "." + field,
        String.valueOf(getMessage()),
        effect);
  }

  /** Returns true if repeating the request cannot apply a write twice. Only deletions and expiry times of several CRDTs fail partly. */
  boolean isSafeToRepeat() {
    return effect == Effect.NONE || (effect == Effect.UNKNOWN && type == ProblemType.UNAVAILABLE);
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", type.uri());
    json.put("title", type.title());
    json.put("status", type.status());
    json.put("detail", (field.isEmpty() ? "" : field + ": ") + getMessage());
    if (!field.isEmpty()) {
      json.put("field", field);
    }
    if (effect != Effect.UNKNOWN) {
      json.put("applied", effect == Effect.APPLIED);
    }
    return json;
  }

  HttpResponse response() {
    HttpResponse response = HttpResponse.create()
        .withStatus(type.status())
        .withEntity(CONTENT_TYPE, JsonWriter.line(json()));
    return switch (type) {
      case UNAUTHENTICATED -> response.addHeader(RawHeader.create("WWW-Authenticate", "Bearer"));
      case BUSY, UNAVAILABLE -> response.addHeader(RawHeader.create("Retry-After", "1"));
      default -> response;
    };
  }
}
