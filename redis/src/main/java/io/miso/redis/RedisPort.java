package io.miso.redis;

import io.miso.grpc.node.v1.RedisStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.AttachedServer;
import io.miso.node.MisoNode;
import io.miso.node.actor.EventLoops;
import io.miso.node.engine.Databases;
import io.miso.node.security.ServerCertificate;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.socket.SocketLoop;
import io.miso.redis.context.Activity;
import io.miso.redis.context.ServerContext;
import io.miso.redis.server.Server;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a node's databases over the Redis protocol, until the node shuts down or hands over its data. This class is thread-safe. */
public final class RedisPort {
  private static final Logger LOG = LoggerFactory.getLogger(RedisPort.class);

  private static final int BACKLOG = 1024;

  private final Server server;
  private final Address address;

  private RedisPort(Server server, Address address) {
    this.server = server;
    this.address = address;
  }

  /**
   * Opens the port that the node's settings name, and blocks until it is served.
   *
   * @throws InvalidSettingsException if the port is off or in use, or if its function or certificate is invalid
   */
  public static RedisPort start(MisoNode node) {
    NodeSettings.Redis settings = node.settings().redis();
    node.names().faultOf(settings.function()).ifPresent(fault -> {
      throw new InvalidSettingsException("redis.function (MISO_REDIS_FUNCTION) " + fault);
    });
    SSLContext tls = settings
        .tls()
        .map(files -> ServerCertificate.read(files.certificate(), files.key()))
        .orElse(null);
    InetSocketAddress requested = new InetSocketAddress(
        settings.host(),
        settings
            .port()
            .orElseThrow(
                () -> new InvalidSettingsException("redis.port (MISO_REDIS_PORT) is off")));
    ServerSocketChannel socket = bind(requested);
    warnIfExposed(node.settings(), requested);
    SocketLoop loop = EventLoops.of(node.system()).sockets(Databases.LOOP);
    Server server = CompletableFuture.supplyAsync(() -> serve(node, loop, socket, tls), loop)
        .join();
    RedisPort port =
        new RedisPort(server, new Address(settings.host(), socket.socket().getLocalPort()));
    node.attach(new Attachment(server, loop, requested, port.address()));
    return port;
  }

  private static Server serve(
      MisoNode node, SocketLoop loop, ServerSocketChannel socket, @Nullable SSLContext tls) {
    try {
      Server server = new Server(node, new SystemLoop(loop), socket.socket().getLocalPort());
      server.connections().listen(loop, socket, tls);
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serve the Redis port", e);
    }
  }

  private static ServerSocketChannel bind(InetSocketAddress address) {
    try {
      ServerSocketChannel socket = ServerSocketChannel.open();
      try {
        return socket.bind(address, BACKLOG);
      } catch (IOException | UnresolvedAddressException e) {
        socket.close();
        throw e;
      }
    } catch (IOException | UnresolvedAddressException e) {
      throw new InvalidSettingsException(
          "cannot open the Redis port " + new Address(address.getHostString(), address.getPort())
              + ": " + advice(e),
          e);
    }
  }

  private static String advice(Exception failure) {
    if (failure instanceof UnresolvedAddressException) {
      return "the host name does not resolve. Check MISO_REDIS_HOST";
    }
    return failure instanceof BindException
            && String.valueOf(failure.getMessage()).contains("in use")
        ? "it is in use, perhaps by a Redis server. Stop that program, or set MISO_REDIS_PORT to another port"
        : failure.getMessage() + ". Check MISO_REDIS_HOST and MISO_REDIS_PORT";
  }

  private static void warnIfExposed(NodeSettings settings, InetSocketAddress address) {
    NodeSettings.Security security = settings.security();
    if (!address.getAddress().isLoopbackAddress()
        && security.isOpenTo(OpenTo.FUNCTIONS)
        && !security.isOpenOnPurpose()) {
      LOG.warn(
          "the Redis port needs no password: any client that can reach {} can read and change all databases. Set MISO_SECURITY_DIR to require"
              + " tokens, or set MISO_OPEN_TO=peers,functions if the network is trusted.",
          address.getHostString());
    }
  }

  /** Returns the address that the port listens on. */
  public Address address() {
    return address;
  }

  /** Returns the running server's statistics, settings and table. */
  public ServerContext context() {
    return server.context();
  }

  /**
   * Reads the oldest clients of all functions, and the newest slow commands of one. The result waits while a script runs, and never comes after the node has stopped,
   * so the caller must set a timeout on it.
   */
  public CompletableFuture<Activity> activity(
      int maxClients, String function, int maxSlowCommands) {
    return CompletableFuture.supplyAsync(
        () -> server.activity(maxClients, function, maxSlowCommands), context()::execute);
  }

  /** Returns the number of pub/sub messages that a connected peer may have missed. */
  public long lostMessages() {
    return context().node().broadcasts().lostMessages();
  }

  /** Passes the node's requests to the event loop. A loop that has stopped has closed its sockets. */
  private record Attachment(
      Server server, SocketLoop loop, InetSocketAddress socketAddress, Address bound)
      implements AttachedServer {

    @Override
    public long operations() {
      return server.context().statistics().commandsSinceStart();
    }

    @Override
    public void describe(StatusResponse.Builder status) {
      NodeSettings.Redis settings = server.context().settings();
      status.setRedis(RedisStatus.newBuilder()
          .setAddress(bound.toString())
          .setFunction(settings.function())
          .setTls(settings.tls().isPresent())
          .addAllUnsafeUses(server.unsafeUses()));
    }

    @Override
    public CompletionStage<?> drain() {
      CompletableFuture<Void> drained = new CompletableFuture<>();
      return loop.tryExecute(() -> server.drain().thenRun(() -> drained.complete(null)))
          ? drained
          : CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<?> stop() {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      boolean isQueued = loop.tryExecute(() -> {
        server.stop();
        stopped.complete(null);
      });
      return isQueued ? stopped : CompletableFuture.completedStage(null);
    }
  }
}
