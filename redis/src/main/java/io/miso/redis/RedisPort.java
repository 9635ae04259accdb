package io.miso.redis;

import io.miso.node.MisoNode;
import io.miso.node.actor.EventLoops;
import io.miso.node.engine.Databases;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings;
import io.miso.node.socket.SocketLoop;
import io.miso.redis.context.ServerContext;
import io.miso.redis.server.Server;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletableFuture;

/** Serves a node's databases over the Redis protocol, until the node shuts down. This class is thread-safe. */
public final class RedisPort {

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
   * @throws InvalidSettingsException if the port cannot be opened
   */
  public static RedisPort start(MisoNode node) {
    NodeSettings.Redis settings = node.settings().redis();
    ServerSocketChannel socket = bind(settings);
    SocketLoop loop = EventLoops.of(node.system()).sockets(Databases.LOOP);
    Server server =
        CompletableFuture.supplyAsync(() -> serve(node, loop, socket), loop).join();
    return new RedisPort(server, new Address(settings.host(), socket.socket().getLocalPort()));
  }

  private static Server serve(MisoNode node, SocketLoop loop, ServerSocketChannel socket) {
    try {
      return new Server(node, loop, socket);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serve the Redis port", e);
    }
  }

  private static ServerSocketChannel bind(NodeSettings.Redis settings) {
    int port =
        settings.port().orElseThrow(() -> new InvalidSettingsException("miso.redis.port is off"));
    try {
      return ServerSocketChannel.open().bind(new InetSocketAddress(settings.host(), port), BACKLOG);
    } catch (IOException | UnresolvedAddressException e) {
      throw new InvalidSettingsException("cannot open the Redis port: " + e, e);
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
}
