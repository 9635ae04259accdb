package io.miso.sdk.remote;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionServiceGrpc;
import io.miso.sdk.remote.session.SessionCore;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A stream on a gRPC call. */
final class GrpcStream extends ClientCall.Listener<ServerFrame> implements NodeStream {

  /**
   * The number of frames requested from the node: one being handled, and enough others that the
   * node never waits for demand.
   */
  private static final int FRAMES_AHEAD = 8;

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final MethodDescriptor<ClientFrame, ServerFrame> OPEN =
      SessionServiceGrpc.getOpenMethod().toBuilder()
          .setResponseMarshaller(ProtoUtils.marshallerWithRecursionLimit(
              ServerFrame.getDefaultInstance(), SessionCore.MESSAGE_DEPTH))
          .build();

  private final SessionThread thread;
  private final ClientSession session;
  private final ClientCall<ClientFrame, ServerFrame> call;
  private boolean isOver;
  private boolean isHalfClosed;

  GrpcStream(ManagedChannel channel, SessionThread thread, ClientSession session) {
    this.thread = thread;
    this.session = session;
    this.call = channel.newCall(OPEN, CallOptions.DEFAULT);
  }

  /**
   * Starts the call.
   *
   * @param token the bearer token, or empty for none
   */
  void open(ClientFrame hello, String token) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(AUTHORIZATION, "Bearer " + token);
    }
    call.start(this, headers);
    call.request(FRAMES_AHEAD);
    call.sendMessage(hello);
  }

  @Override
  public boolean isWritable() {
    return !isOver && call.isReady();
  }

  @Override
  public void send(ClientFrame frame) {
    call.sendMessage(frame);
  }

  @Override
  public void halfClose() {
    if (!isOver && !isHalfClosed) {
      isHalfClosed = true;
      call.halfClose();
    }
  }

  /** Returns the address that the host name was resolved to. The stream must have received a frame. */
  InetAddress nodeAddress() {
    return ((InetSocketAddress)
            Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
        .getAddress();
  }

  @Override
  public void cancel(String reason) {
    call.cancel(reason, null);
    over(reason, false);
  }

  @Override
  public void onMessage(ServerFrame frame) {
    thread.executeUnlessEnded(() -> {
      if (!isOver) {
        call.request(1);
        session.received(this, frame);
      }
    });
  }

  @Override
  public void onReady() {
    thread.executeUnlessEnded(() -> {
      if (!isOver) {
        session.writable();
      }
    });
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    thread.executeUnlessEnded(() ->
        over(status.isOk() ? "the node closed the stream" : reason(status), isRefusal(status)));
  }

  /** Returns true if the node denied this client access. */
  static boolean isRefusal(Status status) {
    return status.getCode() == Status.Code.PERMISSION_DENIED
        || status.getCode() == Status.Code.UNAUTHENTICATED;
  }

  private void over(String reason, boolean isRefused) {
    if (!isOver) {
      isOver = true;
      session.closed(this, reason, isRefused);
    }
  }

  /** Returns a human-readable reason for the stream's failure. */
  static String reason(Status status) {
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      return "the server does not implement the session service; check that it is a MISO node of a compatible release";
    }
    @Nullable Throwable cause = status.getCause();
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof ConnectException
          && String.valueOf(each.getMessage()).contains("refused")) {
        return "connection refused";
      }
      if (each instanceof UnknownHostException) {
        return "the name does not resolve";
      }
    }
    String message = cause == null ? null : cause.getMessage();
    if (message != null) {
      return message.lines().findFirst().orElse("");
    }
    String description = status.getDescription();
    return description == null || description.isEmpty() ? status.getCode().name() : description;
  }
}
