package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;

/** The status of a call that exceeds a limit. gRPC has one code for all of these, and HTTP has one for each kind. */
public final class CallLimitException extends GrpcServiceException {
  private static final long serialVersionUID = 1;

  /** The limit that the call has exceeded. */
  public enum Kind {
    HEADER_SIZE,
    BODY_SIZE,
    /** The time within which the request must arrive. */
    TIME,
    /** A limit on all calls in flight; a retry may succeed. */
    LOAD
  }

  private final Kind kind;

  CallLimitException(Kind kind, GrpcServiceException status) {
    super(status.status(), status.metadata());
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
