package io.miso.node.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.miso.node.security.NodeTls;
import java.util.Objects;

/**
 * Gives a dialled stream the permit in the certificate of its own connection. The response headers
 * precede all frames. If reading the permit throws, gRPC cancels the call and delivers no frame.
 */
final class PermitReader implements ClientInterceptor {
  private final FrameQueue stream;

  PermitReader(FrameQueue stream) {
    this.stream = stream;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata request) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onHeaders(Metadata response) {
                stream.limitTo(NodeTls.permitOf(Objects.requireNonNull(
                    getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
                    "the connection has no TLS session")));
                super.onHeaders(response);
              }
            },
            request);
      }
    };
  }
}
