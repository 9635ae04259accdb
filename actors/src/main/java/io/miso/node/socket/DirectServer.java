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
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The direct connections of a node, with its direct port and Unix socket. A connection needs a ticket from
 * the gRPC port or the peer port, so only clients that may use those get one. Thread-safe.
 */
public final class DirectServer {

  private static final Logger LOG = LoggerFactory.getLogger(DirectServer.class);
  private static final int TICKET_TICKS = 5;

  /**
   * How to serve a connection.
   *
   * @param tls creates the engine for its handshake; null if it is not encrypted
   * @param loop returns its event loop
   */
  public record Service(
      @Nullable Supplier<SSLEngine> tls,
      Supplier<SocketLoop> loop,
      Function<FramedChannel, FramedChannel.Endpoint> endpoint) {}

  private final NodeSettings settings;
  private final int grpcPort;
  private final int maxConnections;
  private final Tickets<Service> tickets;

  /** The tickets for the peer port. They are separate, so that this port admits nothing but TLS. */
  private final Tickets<Service> tlsTickets;

  private final Redirect.Builder address = Redirect.newBuilder();
  private final FrameBudget clientFrames;
  private final FrameBudget peerFrames;
  private final SocketLoop loop;
  private final Acceptor acceptor;
  private final TlsHandshakes handshakes;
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
    this.tlsTickets = new Tickets<>(clock);
    long largestFrame =
        Math.max(settings.limits().requestBytes(), settings.replication().maxFrameBytes());
    long maxBytes = Math.max(2 * largestFrame, Runtime.getRuntime().maxMemory() / 8);
    this.clientFrames = new FrameBudget(clients, maxBytes);
    // Peers have a separate budget, so that clients cannot interrupt replication.
    this.peerFrames = new FrameBudget(new ClientMemory(), maxBytes);
    this.loop = SocketLoop.start("miso-direct");
    this.handshakes = new TlsHandshakes(loop);
    this.acceptor = new Acceptor(
        loop,
        address
            .setGreeting(DirectDialer.GREETING_PREFIX.concat(tickets.newSecret()))
            .getGreeting(),
        Acceptor.MAX_WAITING,
        TICKET_TICKS,
        () -> !isFull() && hasDescriptors.getAsBoolean(),
        this::redeem);
  }

  /** Listens on the TCP port. */
  public synchronized void bind(String host, int port) throws IOException {
    ServerSocketChannel server = Acceptor.bind(new InetSocketAddress(host, port));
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

  /** Returns the gRPC port. A client that has dialled another one came through a tunnel or proxy, which a redirect must not bypass. */
  public int grpcPort() {
    return grpcPort;
  }

  /** Issues a ticket, which is for the {@link PeerPort} if the service has TLS. Returns nothing if the client should stay on gRPC. */
  public synchronized Optional<Redirect> redirect(Service service) {
    if (isFull()) {
      return Optional.empty();
    }
    if (service.tls() != null) {
      return Optional.of(
          Redirect.newBuilder().setTicket(tlsTickets.issue(service)).build());
    }
    return isBound.get()
        ? Optional.of(address.clone().setTicket(tickets.issue(service)).build())
        : Optional.empty();
  }

  /** Serves a connection whose ticket was presented. If the result fails, the socket is closed and has no endpoint. */
  public CompletionStage<Void> serve(SocketChannel socket, Service service) {
    Supplier<SSLEngine> engine = service.tls();
    if (engine == null) {
      start(socket, null, service);
      return CompletableFuture.completedStage(null);
    }
    CompletableFuture<TlsChannel> secured = new CompletableFuture<>();
    if (!loop.tryExecute(() -> handshakes.start(socket, engine, secured))) {
      secured.completeExceptionally(new IOException("the node has stopped"));
    }
    return secured.thenAccept(tls -> start(socket, tls, service)).whenComplete((done, failure) -> {
      if (failure != null) {
        LOG.debug("the TLS handshake of a direct connection failed: {}", failure.toString());
        Acceptor.close(socket);
      }
    });
  }

  private boolean isFull() {
    return open.size() >= maxConnections;
  }

  private void redeem(SelectionKey key, ByteString ticket) {
    if (!admit(key, tickets.redeem(ticket))) {
      LOG.debug("closed a direct connection without a valid ticket");
      Acceptor.close(key.channel());
    }
  }

  /** Takes over a connection of the peer port. Returns false, and leaves it to the caller, if the ticket is not valid there. */
  boolean redeemForTls(SelectionKey key, ByteString ticket) {
    return admit(key, tlsTickets.redeem(ticket));
  }

  private boolean admit(SelectionKey key, @Nullable Service service) {
    if (service == null) {
      return false;
    }
    if (isFull()) {
      Acceptor.close(key.channel());
    } else {
      key.cancel();
      var unused = serve((SocketChannel) key.channel(), service);
    }
    return true;
  }

  private void start(SocketChannel socket, @Nullable TlsChannel tls, Service service) {
    FramedChannel channel = new FramedChannel(socket, tls, service.loop().get());
    FramedChannel.Endpoint served = service.endpoint().apply(channel);
    open.add(channel);
    var unused = channel.whenClosed().thenRun(() -> open.remove(channel));
    channel.start(served, served.isPeer() ? peerFrames : clientFrames);
  }

  /** Enforces the timeouts. Call this every second. */
  public void tick() {
    tickets.removeExpired();
    tlsTickets.removeExpired();
    var unused = loop.tryExecute(() -> {
      acceptor.tick();
      handshakes.tick();
    });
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
