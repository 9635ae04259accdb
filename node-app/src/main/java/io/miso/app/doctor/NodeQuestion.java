package io.miso.app.doctor;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.miso.app.connection.NodeConnection;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import io.miso.surroundings.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Requests a node's status, and diagnoses why a node does not return it.
 *
 * @param limit the timeout for a response
 */
record NodeQuestion(Clock clock, Duration limit) {
  private static final Metadata.Key<String> DATE =
      Metadata.Key.of("date", Metadata.ASCII_STRING_MARSHALLER);

  /** A reachable machine accepts a connection immediately, however busy it is. */
  private static final int MOST_TO_CONNECT_MS = 3_000;

  /** The outcome of a request. */
  sealed interface Answer {

    /** Returns whether something responded that the examined node can connect to. */
    default boolean isReachable() {
      return this instanceof Told || this instanceof Peer || this instanceof Listening;
    }

    /** Returns how far the other clock is ahead of this machine's, if the response had a date. */
    default Optional<Duration> ahead() {
      return Optional.empty();
    }

    /**
     * The node returned its status.
     *
     * @param ahead how far its clock is ahead of this machine's, accurate to a second; empty if the
     *     response has no date
     */
    record Told(StatusResponse status, Optional<Duration> ahead) implements Answer {}

    /**
     * A node accepted the examined node's certificate at its peer port.
     *
     * @param cluster empty if the node is too old to report it
     */
    record Peer(Optional<String> cluster, Optional<Duration> ahead) implements Answer {}

    /** The peer port accepts connections. Without the node's key, nothing more can be checked. */
    record Listening() implements Answer {}

    /** A node with certificates rejected the status request. */
    record Denied(String reason, Optional<Duration> ahead) implements Answer {}

    /** The name does not resolve. */
    record Unknown() implements Answer {}

    /** Nothing listens at the address, or it is unreachable. */
    record Silent(String reason) implements Answer {}

    /** Something listens, but does not respond like a node. */
    record Other(String reason) implements Answer {}
  }

  /** Asks with the token of this user, if there is one. */
  Answer ask(Address address) {
    return ask(address, NodeConnection::channel);
  }

  /** Asks another machine, which must not receive a token over an unencrypted connection. */
  Answer askWithoutToken(Address address) {
    return ask(
        address,
        to -> Route.to(to.host(), to.port(), NettyChannelBuilder.forTarget(Route.TARGET))
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build());
  }

  private Answer ask(Address address, Function<Address, ManagedChannel> channels) {
    try {
      connect(address).close();
    } catch (UnknownHostException e) {
      return new Answer.Unknown();
    } catch (IOException e) {
      return new Answer.Silent(String.valueOf(e.getMessage()));
    }
    ManagedChannel channel = channels.apply(address);
    AtomicReference<Metadata> headers = new AtomicReference<>();
    try {
      StatusResponse status = NodeServiceGrpc.newBlockingStub(channel)
          .withInterceptors(
              MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
          .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
          .status(StatusRequest.getDefaultInstance());
      return new Answer.Told(status, Optional.ofNullable(headers.get()).flatMap(this::ahead));
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      return code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED
          ? new Answer.Denied(
              String.valueOf(e.getStatus().getDescription()),
              Optional.ofNullable(headers.get())
                  .or(() -> Optional.ofNullable(e.getTrailers()))
                  .flatMap(this::ahead))
          : new Answer.Other(reason(e.getStatus()));
    } finally {
      channel.shutdownNow();
    }
  }

  Socket connect(Address address) throws IOException {
    InetAddress host = InetAddress.getByName(address.host());
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.connect(new InetSocketAddress(host, address.port()), (int)
          Math.min(MOST_TO_CONNECT_MS, limit.toMillis()));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static String reason(Status status) {
    return switch (status.getCode()) {
      case UNIMPLEMENTED -> "it is a gRPC server, but not a MISO node";
      case DEADLINE_EXCEEDED -> "it accepts connections but does not respond";
      case UNAVAILABLE, INTERNAL, UNKNOWN -> "it does not support plaintext gRPC";
      default -> status.getCode() + ": " + status.getDescription();
    };
  }

  /** Reads the Date header, which every HTTP response has, in whole seconds. */
  private Optional<Duration> ahead(Metadata headers) {
    return Optional.ofNullable(headers.get(DATE)).flatMap(this::ahead);
  }

  /** Compares the value of a Date header with this machine's clock. */
  Optional<Duration> ahead(String date) {
    try {
      Instant there =
          ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return Optional.of(Duration.between(clock.instant(), there));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
