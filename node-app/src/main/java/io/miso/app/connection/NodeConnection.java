package io.miso.app.connection;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.ListObjectsRequest;
import io.miso.grpc.node.v1.ListObjectsResponse;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.NodeServiceGrpc.NodeServiceBlockingStub;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.site.SiteOverview;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import io.miso.sdk.MisoException;
import io.miso.surroundings.Address;
import io.miso.surroundings.Route;
import io.miso.surroundings.TokenFile;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection to a node for administrative requests, which do not count as use of a function. */
public record NodeConnection(Address address, ManagedChannel channel) implements AutoCloseable {
  /** A node with thousands of functions takes seconds to scan them. */
  private static final long DEADLINE_SECONDS = 30;

  private static final int LISTENER_LIMIT_MS = 3_000;

  /** The connect timeout for a node that listens on a busy machine. */
  private static final Duration FUNCTION_LIMIT = Duration.ofSeconds(10);

  public NodeConnection(Address address) {
    this(address, channel(address));
  }

  /** Connects with the token in a file, instead of this user's. */
  public NodeConnection(Address address, Path tokenFile) {
    this(address, channel(address, Map.of(TokenFile.VARIABLE, tokenFile.toString())));
  }

  /**
   * Returns a channel for administrative requests, which connects at the first call. The caller
   * must shut it down.
   */
  public static ManagedChannel channel(Address address) {
    return channel(address, System.getenv());
  }

  private static ManagedChannel channel(Address address, Map<String, String> variables) {
    Metadata proof = new Metadata();
    String token = Proof.token(address, variables);
    if (!token.isEmpty()) {
      proof.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    return Route.to(
            address.host(),
            address.port(),
            NettyChannelBuilder.forTarget(Route.TARGET)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, LISTENER_LIMIT_MS))
        .usePlaintext()
        .intercept(MetadataUtils.newAttachHeadersInterceptor(proof))
        .maxInboundMessageSize(Integer.MAX_VALUE) // the node bounds its replies
        .build();
  }

  /**
   * Returns a node's status.
   *
   * @throws UserFailure if the node does not respond
   */
  public static StatusResponse status(Address address) {
    try (NodeConnection connection = new NodeConnection(address)) {
      return connection.ask(stub -> stub.status(StatusRequest.getDefaultInstance()));
    }
  }

  /**
   * Returns whether a node has peers or neighbouring sites. Also returns true if that is unknown,
   * because the command may have only a function's token, which cannot read the status.
   */
  public static boolean mayHavePeers(Address address) {
    return statusMayShow(address, SiteOverview::hasNeighbours);
  }

  /** Like {@link #mayHavePeers}, for whether the node is still receiving a function's data. */
  public static boolean mayBeCatchingUp(Address address, String function) {
    return statusMayShow(
        address,
        status -> status.getFunctionsList().stream()
            .anyMatch(each -> each.getFunction().equals(function) && each.getCatchingUp()));
  }

  private static boolean statusMayShow(Address address, Predicate<StatusResponse> condition) {
    if (!Variables.text(System.getenv(), TokenFile.VARIABLE).isEmpty()) {
      return true;
    }
    try (NodeConnection connection = new NodeConnection(address)) {
      return condition.test(connection.stub().status(StatusRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
    }
  }

  /** Returns a builder that connects as a function, with this user's token. */
  public static MisoBuilder ofFunction(Address address, String function) {
    MisoBuilder builder = Miso.builder()
        .host(address.host())
        .port(address.port())
        .function(function)
        .replicaId("command-line")
        .connectTimeout(FUNCTION_LIMIT);
    Proof.file(address, System.getenv()).ifPresent(builder::tokenFile);
    return builder;
  }

  /**
   * Returns the objects of a function that have content, sorted by id. The stream requests a page at a time.
   *
   * @throws UserFailure if the node does not answer
   */
  public Stream<ObjectEntry> objects(String function) {
    return Stream.iterate(
            objects(function, ""),
            Objects::nonNull,
            page -> page.getMore() && page.getObjectsCount() > 0
                ? objects(function, page.getObjects(page.getObjectsCount() - 1).getObjectId())
                : null)
        .flatMap(page -> page.getObjectsList().stream());
  }

  private ListObjectsResponse objects(String function, String after) {
    return ask(stub -> stub.listObjects(
        ListObjectsRequest.newBuilder().setFunction(function).setAfter(after).build()));
  }

  /**
   * Calls the node service.
   *
   * @throws UserFailure if the node does not respond
   */
  public <T> T ask(Function<NodeServiceBlockingStub, T> question) {
    return ask(NodeServiceGrpc::newBlockingStub, question);
  }

  /**
   * Calls any service of the node.
   *
   * @throws UserFailure if the node refuses the call or does not answer
   */
  public <S extends AbstractStub<S>, T> T ask(
      Function<Channel, S> service, Function<S, T> question) {
    try {
      return question.apply(
          service.apply(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  private NodeServiceBlockingStub stub() {
    return NodeServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private UserFailure failure(StatusRuntimeException e) {
    Status.Code code = e.getStatus().getCode();
    return switch (code) {
      case UNAVAILABLE ->
        answers(address)
            ? new UserFailure(String.valueOf(e.getStatus().getDescription()), e)
            : noAnswer(address, e);
      case DEADLINE_EXCEEDED ->
        new UserFailure(
            "the node at " + address + " did not answer within " + DEADLINE_SECONDS
                + " s. Check its log, and whether its machine is overloaded",
            e);
      case UNIMPLEMENTED ->
        new UserFailure(
            address
                + " is a gRPC server but does not support this request: it is not a MISO node, or its release is too old. Check --node and the port",
            e);
      case UNAUTHENTICATED, PERMISSION_DENIED ->
        new UserFailure(
            "the node at " + address + " refuses this command: " + e.getStatus().getDescription()
                + ". Run it as the node's user on the node's machine, or set MISO_TOKEN_FILE to an operator token",
            e);
      default ->
        new UserFailure(address + " refused: " + code + ": " + e.getStatus().getDescription(), e);
    };
  }

  /** Explains a call that failed because the node is gone, or because it cannot serve this data, for example after damage. */
  public static UserFailure unavailable(Address address, MisoException.Unavailable failure) {
    return answers(address) ? UserFailure.from(failure) : noAnswer(address, failure);
  }

  /** Returns true if a node at this address responds to calls now. */
  public static boolean answers(Address address) {
    try (NodeConnection connection = new NodeConnection(address)) {
      var unused = connection
          .stub()
          .withDeadlineAfter(LISTENER_LIMIT_MS, TimeUnit.MILLISECONDS)
          .status(StatusRequest.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      return code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED;
    }
  }

  /** Returns the failure for an address where nothing listens, or whose name does not resolve. */
  public static UserFailure noAnswer(Address address, @Nullable Exception cause) {
    if (resolved(address.host()).isEmpty()) {
      return new UserFailure(
          "the name '" + address.host()
              + "' does not resolve to an address; check --node (or MISO_HOST_IP) and DNS",
          cause);
    }
    return new UserFailure(
        "no node answers at " + address + ". Start one with '" + Launcher.command()
            + " node', choose another with --node, or run '" + Launcher.command()
            + " doctor' to find the cause",
        cause);
  }

  /**
   * Fails fast if nothing listens at the address, because the SDK would wait for a node to start.
   *
   * @throws UserFailure if nothing listens there
   */
  public static void requireListener(Address address) {
    @Nullable IOException last = null;
    for (InetAddress each : resolved(address.host())) {
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        socket.connect(new InetSocketAddress(each, address.port()), LISTENER_LIMIT_MS);
        return;
      } catch (IOException e) {
        last = e;
      }
    }
    throw noAnswer(address, last);
  }

  /** Returns an empty list if the name does not resolve. */
  private static List<InetAddress> resolved(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
