package io.miso.node.endpoint.call;

import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import akka.grpc.GrpcProtocol.GrpcProtocolReader;
import akka.grpc.GrpcProtocol.GrpcProtocolWriter;
import akka.grpc.GrpcServiceException;
import akka.grpc.Trailers;
import akka.grpc.javadsl.GrpcExceptionHandler;
import akka.grpc.javadsl.GrpcMarshalling;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.japi.Function;
import akka.util.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import io.miso.node.session.frame.SessionFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one place that maps outcomes and failures to gRPC statuses. */
public final class Statuses {
  private static final Logger log = LoggerFactory.getLogger(Statuses.class);

  /** The prefix of generated services' message for an unknown method. */
  private static final String UNKNOWN_METHOD = "Not implemented: ";

  /** A leaving node is usually restarted or replaced. */
  private static final Message UNAVAILABLE = ErrorDetails.retryAfter(1000);

  /** An initial fetch or the requests in flight have usually finished by then. */
  private static final Message BUSY = ErrorDetails.retryAfter(500);

  /** The fields whose limits concern the CRDT's container rather than the CRDT itself. */
  private static final Set<String> BEYOND_THE_CRDT =
      Set.of(NameFields.FUNCTION, NameFields.OBJECT, NameFields.CRDT);

  private Statuses() {}

  public static GrpcServiceException invalid(String field, String message) {
    return ErrorDetails.with(
        Status.INVALID_ARGUMENT.withDescription(field + ": " + message),
        ErrorDetails.badField(field, message));
  }

  public static GrpcServiceException notThisKind(String message) {
    return new GrpcServiceException(Status.FAILED_PRECONDITION.withDescription(message));
  }

  public static GrpcServiceException notThisKind(CrdtKey crdt, String message) {
    return ErrorDetails.with(
        Status.FAILED_PRECONDITION.withDescription(message), ErrorDetails.crdt(crdt, message));
  }

  public static GrpcServiceException outOfRange(CrdtKey crdt, String message) {
    return ErrorDetails.with(
        Status.OUT_OF_RANGE.withDescription(message), ErrorDetails.crdt(crdt, message));
  }

  /** Returns the status for a call that exceeds a limit now but may succeed later. */
  static GrpcServiceException busy(String message) {
    return new CallLimitException(
        CallLimitException.Kind.LOAD,
        ErrorDetails.with(Status.RESOURCE_EXHAUSTED.withDescription(message), BUSY));
  }

  static GrpcServiceException late() {
    return new GrpcServiceException(
        Status.DEADLINE_EXCEEDED.withDescription("the call's deadline passed before it completed"));
  }

  public static GrpcServiceException tooLarge(String field, String message) {
    return new GrpcServiceException(
        Status.RESOURCE_EXHAUSTED.withDescription(field + ": " + message));
  }

  public static GrpcServiceException notFound(String message) {
    return new GrpcServiceException(Status.NOT_FOUND.withDescription(message));
  }

  public static GrpcServiceException unimplemented(String message) {
    return new GrpcServiceException(Status.UNIMPLEMENTED.withDescription(message));
  }

  static GrpcServiceException cancelled(String message) {
    return new GrpcServiceException(Status.CANCELLED.withDescription(message));
  }

  /**
   * Returns the status of a refused operation.
   *
   * @param crdt the operation's CRDT
   */
  public static GrpcServiceException of(Refused refused, CrdtKey crdt) {
    Message atFault = ErrorDetails.crdt(crdt, refused.message());
    return switch (refused.reason()) {
      case INVALID ->
        refused.field().isEmpty()
            ? new GrpcServiceException(described(Status.INVALID_ARGUMENT, refused))
            : invalid(refused.field(), refused.message());
      case WRONG_TYPE, RIGHTS, CONDITION ->
        ErrorDetails.with(described(Status.FAILED_PRECONDITION, refused), atFault);
      case OUT_OF_RANGE -> ErrorDetails.with(described(Status.OUT_OF_RANGE, refused), atFault);
      case LIMIT ->
        BEYOND_THE_CRDT.contains(refused.field())
            ? new GrpcServiceException(described(Status.RESOURCE_EXHAUSTED, refused))
            : ErrorDetails.with(described(Status.RESOURCE_EXHAUSTED, refused), atFault);
      case BUSY -> ErrorDetails.with(described(Status.RESOURCE_EXHAUSTED, refused), BUSY);
      case NOT_ALLOWED -> new GrpcServiceException(described(Status.PERMISSION_DENIED, refused));
      case LATE -> new GrpcServiceException(described(Status.DEADLINE_EXCEEDED, refused));
      case UNAVAILABLE -> ErrorDetails.with(described(Status.UNAVAILABLE, refused), UNAVAILABLE);
      case INTERNAL -> new GrpcServiceException(described(Status.INTERNAL, refused));
    };
  }

  private static Status described(Status status, Refused refused) {
    return status.withDescription(
        refused.field().isEmpty() ? refused.message() : refused.field() + ": " + refused.message());
  }

  /** Returns the mapper for all exceptions from handlers and from decoding requests. */
  public static Function<Throwable, Trailers> handler(ActorSystem system) {
    Function<Throwable, Trailers> others = defaults(system);
    return error -> {
      Throwable cause = unwrapped(error);
      if (cause instanceof IOException) { // from parsing the message
        String message = "is not a valid protobuf message for this method";
        return ErrorDetails.trailers(
            Status.INVALID_ARGUMENT.withDescription("request: " + message),
            ErrorDetails.badField("request", message));
      }
      if (isUnknownMethod(cause)) {
        return new Trailers(Status.UNIMPLEMENTED.withDescription("this service has no method '"
            + String.valueOf(cause.getMessage()).substring(UNKNOWN_METHOD.length())
            + "'; names are case-sensitive"));
      }
      if (cause instanceof BusyException) {
        return ErrorDetails.trailers(
            Status.RESOURCE_EXHAUSTED.withDescription(cause.getMessage()), BUSY);
      }
      if (cause instanceof LimitException) {
        return new Trailers(Status.RESOURCE_EXHAUSTED.withDescription(cause.getMessage()));
      }
      if (cause instanceof SessionFault fault) {
        return new Trailers(of(fault.kind()).withDescription(fault.getMessage()));
      }
      if (cause instanceof UnavailableException) {
        return ErrorDetails.trailers(
            Status.UNAVAILABLE.withDescription(cause.getMessage()), UNAVAILABLE);
      }
      if (cause instanceof NotAllowedException refused) {
        return new Trailers((refused.isNobody() ? Status.UNAUTHENTICATED : Status.PERMISSION_DENIED)
            .withDescription(cause.getMessage()));
      }
      if (cause instanceof UnconfirmedException || cause instanceof UnsavedException) {
        return new Trailers(Status.INTERNAL.withDescription(cause.getMessage()));
      }
      if (cause instanceof DeadlinePassedException) {
        return new Trailers(Status.DEADLINE_EXCEEDED.withDescription(cause.getMessage()));
      }
      if (!(cause instanceof GrpcServiceException
          || cause instanceof StatusException
          || cause instanceof StatusRuntimeException)) {
        log.error("a request failed because of an internal error", cause);
        return new Trailers(Status.INTERNAL.withDescription("internal error; see the node's log"));
      }
      return others.apply(cause);
    };
  }

  /** Returns the status of a stream that ends with a fault. */
  public static Status of(SessionFault.Kind kind) {
    return switch (kind) {
      case INVALID -> Status.INVALID_ARGUMENT;
      case LIMIT -> Status.RESOURCE_EXHAUSTED;
      case PROTOCOL -> Status.FAILED_PRECONDITION;
      case NOT_ALLOWED -> Status.PERMISSION_DENIED;
      case SUPERSEDED -> Status.ABORTED;
      case LEAVING -> Status.UNAVAILABLE;
    };
  }

  /**
   * Handles a request as generated handlers do: every failure becomes a status in the request's
   * protocol.
   */
  public static CompletionStage<HttpResponse> negotiated(
      HttpRequest request,
      ClassicActorSystemProvider system,
      BiFunction<GrpcProtocolReader, GrpcProtocolWriter, CompletionStage<HttpResponse>> answer) {
    return GrpcMarshalling.<HttpResponse>negotiated(
            request,
            (reader, writer) -> answer
                .apply(reader, writer)
                .exceptionally(failure ->
                    GrpcExceptionHandler.standard(failure, Statuses::handler, writer, system)))
        .orElseGet(() -> CompletableFuture.completedFuture(
            HttpResponse.create().withStatus(StatusCodes.UNSUPPORTED_MEDIA_TYPE)));
  }

  /**
   * Returns a response with the status in its headers and no body, for a request that fails before
   * it reaches its service, for example because of an unknown encoding.
   */
  public static HttpResponse response(Throwable failure, ClassicActorSystemProvider system) {
    try {
      Trailers trailers = handler(system.classicSystem()).apply(failure);
      Status status = trailers.status();
      String description = Objects.requireNonNullElse(status.getDescription(), "");
      HttpResponse response = HttpResponse.create()
          .withEntity(HttpEntities.create(
              ContentTypes.APPLICATION_GRPC_PROTO, ByteString.emptyByteString()))
          .addHeader(RawHeader.create("grpc-status", "" + status.getCode().value()))
          .addHeader(RawHeader.create("grpc-message", percentEncoded(description)));
      return ErrorDetails.encoded(trailers)
          .map(details -> response.addHeader(RawHeader.create(ErrorDetails.TRAILER, details)))
          .orElse(response);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Percent-encodes a message for a gRPC header: all bytes except printable ASCII become hex. */
  private static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (b >= ' ' && b <= '~' && b != '%') {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return encoded.toString();
  }

  /** Recognizes a call to an unknown method, which is not an internal error. */
  private static boolean isUnknownMethod(Throwable cause) {
    return cause instanceof UnsupportedOperationException
        && cause.getMessage() != null
        && cause.getMessage().startsWith(UNKNOWN_METHOD);
  }

  private static Function<Throwable, Trailers> defaults(ActorSystem system) {
    try {
      return GrpcExceptionHandler.defaultMapper().apply(system);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static Throwable unwrapped(Throwable error) {
    Throwable cause = error;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
