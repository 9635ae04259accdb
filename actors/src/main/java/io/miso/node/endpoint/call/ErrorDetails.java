package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import akka.grpc.Trailers;
import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import com.google.rpc.ResourceInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.miso.node.operation.CrdtKey;
import java.util.Objects;
import java.util.Optional;

/** Machine-readable details of a status: google.rpc messages in a trailer. */
final class ErrorDetails {
  static final String TRAILER = "grpc-status-details-bin";

  private ErrorDetails() {}

  /** Returns the detail for a request field with an invalid value. */
  static Message badField(String field, String description) {
    return BadRequest.newBuilder()
        .addFieldViolations(FieldViolation.newBuilder().setField(field).setDescription(description))
        .build();
  }

  /** Returns the detail for a call that may succeed after a delay. */
  static Message retryAfter(int millis) {
    return RetryInfo.newBuilder()
        .setRetryDelay(
            Duration.newBuilder().setSeconds(millis / 1000).setNanos(millis % 1000 * 1_000_000))
        .build();
  }

  /** Returns the detail for a call that the CRDT's current state does not allow. */
  static Message crdt(CrdtKey key, String description) {
    return ResourceInfo.newBuilder()
        .setResourceType("miso.crdt")
        .setResourceName(key.object().function() + "/" + key.object().objectId() + "/" + key.name())
        .setOwner(key.object().function())
        .setDescription(description)
        .build();
  }

  static GrpcServiceException with(Status status, Message detail) {
    return GrpcServiceException.apply(
        StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
            .setCode(status.getCode().value())
            .setMessage(Objects.requireNonNullElse(status.getDescription(), ""))
            .addDetails(Any.pack(detail))
            .build()));
  }

  static Trailers trailers(Status status, Message detail) {
    GrpcServiceException failure = with(status, detail);
    return new Trailers(failure.status(), failure.getMetadata());
  }

  /** Returns the details in base64, for a header. */
  static Optional<String> encoded(Trailers trailers) {
    return trailers
        .getMetadata()
        .getBinary(TRAILER)
        .map(bytes -> bytes.encodeBase64().utf8String());
  }
}
