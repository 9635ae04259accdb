package io.miso.app.doctor;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.atomic.AtomicInteger;

/** A node on this machine that tells the status and the time that a test wants. */
final class StandIn implements AutoCloseable {
  private static final Metadata.Key<String> DATE =
      Metadata.Key.of("date", Metadata.ASCII_STRING_MARSHALLER);

  private final Server server;
  private final AtomicInteger statusRequests;

  private StandIn(Server server, AtomicInteger statusRequests) {
    this.server = server;
    this.statusRequests = statusRequests;
  }

  static StandIn with(StatusResponse status, Instant now) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    return new StandIn(
        builder()
            .addService(new NodeServiceGrpc.NodeServiceImplBase() {
              @Override
              public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
                requests.incrementAndGet();
                answer.onNext(status);
                answer.onCompleted();
              }
            })
            .intercept(dated(now))
            .build()
            .start(),
        requests);
  }

  /** It speaks gRPC, and no service of a node. */
  static StandIn withoutServices() throws IOException {
    return new StandIn(builder().build().start(), new AtomicInteger());
  }

  private static NettyServerBuilder builder() {
    return NettyServerBuilder.forAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static ServerInterceptor dated(Instant now) {
    String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atOffset(ZoneOffset.UTC));
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
            new SimpleForwardingServerCall<>(call) {
              @Override
              public void sendHeaders(Metadata answered) {
                answered.put(DATE, date);
                super.sendHeaders(answered);
              }
            },
            headers);
      }
    };
  }

  int statusRequests() {
    return statusRequests.get();
  }

  Address address() {
    return new Address("127.0.0.1", server.getPort());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
