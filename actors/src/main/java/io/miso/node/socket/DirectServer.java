package io.miso.node.socket;

import com.google.protobuf.ByteString;
import io.miso.direct.DirectDialer;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.identity.NodeClock;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The direct port and Unix socket of a node, and their connections. A connection needs a ticket from
 * the gRPC port, so only clients that may use that port can use these. Thread-safe.
 */
public final class DirectServer {

  private static final Logger LOG = LoggerFactory.getLogger(DirectServer.class);

  private record Grant(
      Supplier<SocketLoop> loop, Function<FramedChannel, FramedChannel.Endpoint> endpoint) {}

  private final NodeSettings settings;
  private final int grpcPort;
  private final int maxConnections;
  private final Tickets<Grant> tickets;
  private final Redirect.Builder address = Redirect.newBuilder();
  private final FrameBudget clientFrames;
  private final FrameBudget peerFrames;
  private final SocketLoop loop;
  private final Acceptor acceptor;
  private final Set<FramedChannel> open = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isBound = new AtomicBoolean();

  /**
   * Creates a server that does not listen yet.
   *
   * @param grpcPort the bound port that issues the tickets
   * @param hasDescriptors returns false if another connection would take a reserved file descriptor
   */
  public DirectServer(
      NodeSettings settings,
      int grpcPort,
      int maxConnections,
      NodeClock clock,
      BooleanSupplier hasDescriptors) {
    this(settings, grpcPort, maxConnections, clock, hasDescriptors, new ClientMemory());
  }

  /** Creates a server whose clients' frames draw on the memory of all clients. */
  public DirectServer(
      NodeSettings settings,
      int grpcPort,
      int maxConnections,
      NodeClock clock,
      BooleanSupplier hasDescriptors,
      ClientMemory clients) {
    this.settings = settings;
    this.grpcPort = grpcPort;
    this.maxConnections = maxConnections;
    this.tickets = new Tickets<>(clock);
    long largestFrame =
        Math.max(settings.limits().requestBytes(), settings.replication().maxFrameBytes());
    long maxBytes = Math.max(2 * largestFrame, Runtime.getRuntime().maxMemory() / 8);
    this.clientFrames = new FrameBudget(clients, maxBytes);
    // Peers have a separate budget, so that clients cannot interrupt replication.
    this.peerFrames = new FrameBudget(new ClientMemory(), maxBytes);
    this.loop = SocketLoop.start(DirectServer::newThread, SocketLoop.Gate.NONE);
    this.acceptor = new Acceptor(
        loop,
        address
            .setGreeting(DirectDialer.GREETING_PREFIX.concat(tickets.newSecret()))
            .getGreeting(),
        () -> !isFull() && hasDescriptors.getAsBoolean(),
        this::redeem);
  }

  private static Thread newThread(Runnable loop) {
    Thread thread = new Thread(loop, "miso-direct");
    thread.setDaemon(true);
    return thread;
  }

  /** Listens on the TCP port. */
  public synchronized void bind(String host, int port) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      server.bind(new InetSocketAddress(host, port), Acceptor.MAX_WAITING);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    address.setPort(server.socket().getLocalPort());
    isBound.set(true);
    loop.execute(() -> acceptor.listen(server));
  }

  /** Listens on a Unix socket as well. */
  public synchronized void bind(Path socket) throws IOException {
    ServerSocketChannel server = SocketFile.bind(socket, Acceptor.MAX_WAITING);
    address.setSocket(socket.toString());
    isBound.set(true);
    loop.execute(() -> acceptor.listen(server));
  }

  /**
   * Issues a ticket. Returns nothing if the client should stay on gRPC.
   *
   * @param dialledPort if this is not the gRPC port, the client came through a tunnel or proxy
   * @param host returns the loop for the connection
   */
  public synchronized Optional<Redirect> redirect(
      int dialledPort,
      Supplier<SocketLoop> host,
      Function<FramedChannel, FramedChannel.Endpoint> endpoint) {
    return dialledPort != grpcPort || !isBound.get() || isFull()
        ? Optional.empty()
        : Optional.of(
            address.clone().setTicket(tickets.issue(new Grant(host, endpoint))).build());
  }

  /** Serves a connection that this node has dialled. */
  public void adopt(
      SocketChannel socket,
      SocketLoop host,
      Function<FramedChannel, FramedChannel.Endpoint> endpoint) {
    serve(socket, host, endpoint);
  }

  private boolean isFull() {
    return open.size() >= maxConnections;
  }

  private void redeem(SelectionKey key, ByteString ticket) {
    Grant grant = tickets.redeem(ticket);
    if (grant == null) {
      LOG.debug("closed a direct connection without a valid ticket");
      Acceptor.close(key.channel());
      return;
    }
    SocketLoop host = grant.loop().get();
    key.cancel();
    serve((SocketChannel) key.channel(), host, grant.endpoint());
  }

  private void serve(
      SocketChannel socket,
      SocketLoop host,
      Function<FramedChannel, FramedChannel.Endpoint> endpoint) {
    FramedChannel channel = new FramedChannel(socket, host);
    open.add(channel);
    var unused = channel.whenClosed().thenRun(() -> open.remove(channel));
    FramedChannel.Endpoint served = endpoint.apply(channel);
    channel.start(served, served.isPeer() ? peerFrames : clientFrames);
  }

  /** Enforces the timeouts. Call this every second. */
  public void tick() {
    tickets.removeExpired();
    var unused = loop.tryExecute(acceptor::tick);
    long maxIdleSeconds = Math.max(1, settings.connections().idleTime().toSeconds());
    open.forEach(channel -> channel.tick(maxIdleSeconds));
  }

  /** Stops accepting connections; open ones continue. */
  public synchronized void unbind() {
    if (!isBound.getAndSet(false)) {
      return;
    }
    var unused = loop.tryExecute(acceptor::unbind);
    try {
      if (!address.getSocket().isEmpty()) {
        Files.deleteIfExists(Path.of(address.getSocket()));
      }
    } catch (IOException e) {
      LOG.warn("cannot delete the socket {}: {}", address.getSocket(), e.toString());
    }
  }

  /** Unbinds, waits for the connections to end, and then closes those that are left. */
  public CompletionStage<Void> terminate(Duration patience) {
    unbind();
    return CompletableFuture.allOf(
            open.stream().map(FramedChannel::whenClosed).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
        .thenRun(this::close);
  }

  /** Closes everything at once. */
  public void close() {
    unbind();
    open.forEach(channel -> channel.abort("the node has stopped"));
    loop.shutdown();
  }
}
