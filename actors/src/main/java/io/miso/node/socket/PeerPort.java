package io.miso.node.socket;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener of the peer port, which direct connections and gRPC share. A connection that starts with a peer's ticket goes to the {@link DirectServer}. Any other is
 * forwarded, still encrypted, to the gRPC server, because Akka HTTP can neither take nor hand over a socket. Thread-safe.
 */
public final class PeerPort {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

  /** An uplink's first packet may have to be sent several times. */
  static final int MAX_SILENT_TICKS = 30;

  private final DirectServer direct;
  private final int maxForwarded;
  private final InetSocketAddress grpc;
  private final int port;
  private final SocketLoop loop;
  private final Acceptor acceptor;
  private final Set<ForwardedConnection> forwarded = ConcurrentHashMap.newKeySet();

  /**
   * Listens on an address.
   *
   * @param grpc the loopback address of the gRPC server
   * @param maxConnections the limit of the gRPC server
   * @param hasDescriptors returns false if another connection would take a reserved file descriptor
   */
  public PeerPort(
      InetSocketAddress address,
      InetSocketAddress grpc,
      DirectServer direct,
      int maxConnections,
      BooleanSupplier hasDescriptors)
      throws IOException {
    ServerSocketChannel server = Acceptor.bind(address);
    int maxWaiting = Math.max(1, Math.min(Acceptor.MAX_WAITING, maxConnections / 2));
    this.direct = direct;
    // The margin lets the gRPC server choose which connections to close, and report that.
    this.maxForwarded = maxConnections + maxWaiting;
    this.grpc = grpc;
    this.port = server.socket().getLocalPort();
    this.loop = SocketLoop.start("miso-peer-port");
    this.acceptor = new Acceptor(
        loop, ByteString.EMPTY, maxWaiting, MAX_SILENT_TICKS, hasDescriptors, this::route);
    loop.execute(() -> acceptor.listen(server));
  }

  public int port() {
    return port;
  }

  /** Returns the real address of a client that the gRPC server sees at the given one. */
  public InetSocketAddress originOf(InetSocketAddress seen) {
    return forwarded.stream()
        .filter(each -> each.isSeenAt(seen))
        .map(ForwardedConnection::origin)
        .findAny()
        .orElse(seen);
  }

  private void route(SelectionKey key, ByteString firstBytes) {
    if (direct.redeemForTls(key, firstBytes)) {
      return;
    }
    if (forwarded.size() >= maxForwarded) {
      LOG.debug("closed a connection to the peer port, because {} are open", maxForwarded);
      Acceptor.close(key.channel());
      return;
    }
    try {
      ForwardedConnection connection =
          new ForwardedConnection(loop, key, firstBytes, forwarded::remove);
      forwarded.add(connection);
      connection.connect(grpc);
    } catch (IOException e) {
      LOG.debug("cannot forward a connection of the peer port: {}", e.toString());
      Acceptor.close(key.channel());
    }
  }

  /** Enforces the timeouts. Call this every second. */
  public void tick() {
    var unused = loop.tryExecute(() -> {
      acceptor.tick();
      forwarded.forEach(ForwardedConnection::tick);
    });
  }

  /** Stops accepting connections; open ones continue. Completes when another node can bind the port. */
  public CompletionStage<Void> unbind() {
    try {
      return CompletableFuture.runAsync(acceptor::unbind, loop);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.completedStage(null);
    }
  }

  /** Closes the port and the forwarded connections. */
  public void close() {
    loop.shutdown();
  }
}
