package io.miso.node.transport;

import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.HttpsConnectionContext;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.io.Inet;
import io.miso.node.identity.NodeClock;
import io.miso.node.security.NodeTls;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Connections;
import io.miso.node.socket.PeerPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap that the connections of one gRPC port hold before their requests reach a handler.
 * Bind the port with this object as a socket option and with its {@link #context()}. Thread-safe.
 *
 * <p>Unauthenticated and authenticated connections have separate budgets, so that the former cannot
 * displace the latter. If the first budget is full, its oldest connection is closed, which lets a
 * new client authenticate during a flood. If the second is full, its largest connection is closed.
 */
public final class ConnectionGuard extends Inet.AbstractSocketOption {
  private static final NodeClock CLOCK = NodeClock.system();
  private static final Logger log = LoggerFactory.getLogger(ConnectionGuard.class);

  /** The buffers of Akka's TLS stage (92 KB) and the state of an idle HTTP/2 connection. */
  private static final long HEAP_PER_CONNECTION = 160 << 10;

  private static final long MIN_BUDGET_BYTES = 16 << 20;
  private static final long MIN_BLOCK_BYTES = 1 << 20;

  /** Estimates are rounded down to this, so that ordinary traffic takes no lock. */
  private static final long STEP_BYTES = 32 << 10;

  private static final int PAIRING_SECONDS = 5;
  private static final int SWEEP_MARGIN = 64;
  private static final int DRAIN_MILLIS = 500;

  private final Function<Connection, SSLEngine> engines;
  private final boolean isPlaintext;
  private final boolean needsAuthentication;
  private final int maxConnections;
  private final long maxBlockBytes;
  private final LimitCounts rejections;
  private final Budget unauthenticated;
  private final Budget authenticated;
  private final Map<InetSocketAddress, Connection> byAddress = new ConcurrentHashMap<>();
  private final Map<String, Http1Tunnel> newTunnels = new ConcurrentHashMap<>();
  private final Set<String> logged = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Connection> unpaired = new AtomicReference<>();
  private volatile UnaryOperator<InetSocketAddress> origins = UnaryOperator.identity();
  private int sweepAt = SWEEP_MARGIN;

  private ConnectionGuard(
      @Nullable NodeTls tls,
      boolean needsAuthentication,
      Connections settings,
      long heapBytes,
      LimitCounts rejections) {
    this.engines = tls == null ? PlaintextEngine::new : connection -> tls.ofCaller();
    this.isPlaintext = tls == null;
    this.needsAuthentication = needsAuthentication;
    this.maxConnections = (int) Math.min(settings.most(), heapBytes / 2 / HEAP_PER_CONNECTION);
    this.maxBlockBytes = Math.max(MIN_BLOCK_BYTES, 2 * settings.headerBytes());
    long budgetBytes = Math.max(MIN_BUDGET_BYTES, heapBytes / 8);
    this.unauthenticated = new Budget(rejections.clientMemory().open(budgetBytes));
    this.authenticated = new Budget(rejections.clientMemory().open(budgetBytes));
    this.rejections = rejections;
  }

  /**
   * Guards the port for functions.
   *
   * @param needsTokens if false, every connection counts as authenticated
   * @param heapBytes the maximum heap size, from which the budgets are derived
   */
  public static ConnectionGuard plaintext(
      boolean needsTokens, Connections settings, long heapBytes, LimitCounts rejections) {
    return new ConnectionGuard(null, needsTokens, settings, heapBytes, rejections);
  }

  /** Guards the peer port, where the TLS handshake authenticates a connection. */
  public static ConnectionGuard tls(
      NodeTls tls, Connections settings, long heapBytes, LimitCounts rejections) {
    return new ConnectionGuard(tls, true, settings, heapBytes, rejections);
  }

  /** Returns {@code connections.max}, or fewer if that many would fill more than half of the heap. */
  public int maxConnections() {
    return maxConnections;
  }

  public HttpsConnectionContext context() {
    return ConnectionContext.httpsServer(this::newEngine);
  }

  /** Notes that the connections arrive through a peer port, which knows their real addresses. */
  public void setBehind(PeerPort port) {
    origins = port::originOf;
  }

  /** Returns the request with its client's real address. The result is not for the other methods of this class. */
  public HttpRequest withOrigin(HttpRequest request) {
    return addressOf(request)
        .map(origins)
        .map(origin ->
            request.addAttribute(AttributeKeys.remoteAddress, RemoteAddress.create(origin)))
        .orElse(request);
  }

  /** Records that a request had valid credentials, which authenticates its connection. */
  public void authenticate(HttpRequest request) {
    if (needsAuthentication && unauthenticated.size > 0) {
      connectionOf(request).ifPresent(Connection::authenticate);
    }
  }

  /**
   * Adds heap that a handler holds for a request to its connection, until that is closed.
   *
   * @return false if the connection is closed, so that the handler must stop
   */
  public boolean charge(HttpRequest request, long bytes) {
    Optional<Connection> connection = connectionOf(request);
    connection.ifPresent(open -> open.charge(bytes));
    return connection.filter(open -> !open.isClosed()).isPresent();
  }

  /**
   * Completes when Akka has released all connections, after the port was terminated. Stopping the
   * actor system earlier would log a warning for each, and could drop their last responses.
   */
  public synchronized CompletionStage<Void> drain() {
    List<Connection> open = open();
    CompletableFuture<Void> released = CompletableFuture.allOf(
        open.stream().map(each -> each.released).toArray(CompletableFuture<?>[]::new));
    return within(released).thenCompose(done -> {
      // Akka does not terminate a connection that has sent nothing yet.
      open.stream().filter(each -> !each.released.isDone()).forEach(Connection::shutDown);
      return within(released);
    });
  }

  /** Closes the tunnelled connections as they become idle. Akka terminates the others. */
  void terminate() {
    open().forEach(each -> each.terminating.complete(true));
  }

  /** Closes the connections without traffic for a time. Akka does not see a tunnel's output. */
  public void closeIdle(Duration idleTime) {
    long now = CLOCK.steadyMillis();
    open().stream()
        .filter(each -> Duration.ofMillis(now - each.lastTrafficMs).compareTo(idleTime) >= 0)
        .forEach(Connection::shutDown);
  }

  private synchronized List<Connection> open() {
    sweep();
    return Stream.of(unauthenticated, authenticated)
        .flatMap(budget -> budget.connections.stream())
        .toList();
  }

  /** Returns the tunnel of an envelope, or null for any other request. */
  @Nullable
  Http1Tunnel takeTunnel(HttpRequest request) {
    Http1Tunnel tunnel =
        newTunnels.isEmpty() ? null : newTunnels.remove(request.getUri().path());
    if (tunnel != null && !tunnel.connection().address().equals(addressOf(request))) {
      // The pairing has timed out, and the responses would go to another client.
      tunnel.connection().shutDown();
      return null;
    }
    return tunnel;
  }

  private static CompletableFuture<Void> within(CompletableFuture<Void> released) {
    return released.copy().completeOnTimeout(null, DRAIN_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Optional<Connection> connectionOf(HttpRequest request) {
    return addressOf(request).map(byAddress::get);
  }

  private static Optional<InetSocketAddress> addressOf(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(
            remote -> remote.getAddress().map(ip -> new InetSocketAddress(ip, remote.getPort())));
  }

  /**
   * Registers an accepted socket for the next engine. Akka does not tell an engine its socket. It
   * accepts one socket at a time and then creates the engine asynchronously, so waiting for the
   * previous engine pairs them correctly. That engine nearly always exists already.
   */
  @Override
  public void afterConnect(Socket socket) {
    @Nullable Connection previous = unpaired.get();
    if (previous != null && !previous.awaitEngine()) {
      previous.close(Http2Frames.ENHANCE_YOUR_CALM, "the node is overloaded");
    }
    Connection connection = new Connection(socket);
    add(connection);
    unpaired.set(connection);
  }

  SSLEngine newEngine() {
    @Nullable Connection connection = unpaired.getAndSet(null);
    if (connection == null) {
      throw new IllegalStateException("the connection was closed because the node is overloaded");
    }
    connection.paired.complete(true);
    GuardedEngine engine =
        new GuardedEngine(engines.apply(connection), new TrafficMeter(maxBlockBytes), connection);
    connection.engine = engine;
    return engine;
  }

  private synchronized void add(Connection connection) {
    if (unauthenticated.size + authenticated.size >= sweepAt) {
      sweep();
    }
    if (connection.address != null) {
      byAddress.put(connection.address, connection);
    }
    connection.budget().add(connection);
    enforce();
  }

  /** Forgets closed sockets. Akka reports no close to a socket option or, on a reset, to an engine. Call this every second. */
  public synchronized void sweep() {
    for (Budget budget : List.of(unauthenticated, authenticated)) {
      budget.connections.stream()
          .filter(each -> each.socket.isClosed())
          .toList()
          .forEach(each -> {
            remove(each);
            each.outputEnded.complete(true);
          });
    }
    sweepAt = 2 * (unauthenticated.size + authenticated.size) + SWEEP_MARGIN;
  }

  private void remove(Connection connection) {
    connection.budget().remove(connection);
    if (connection.address != null) {
      byAddress.remove(connection.address, connection);
    }
  }

  private boolean hasTooManyUnauthenticated() {
    return unauthenticated.memory.isExceeded()
        || unauthenticated.size > Math.max(1, maxConnections / 2);
  }

  private void enforce() {
    if (hasTooManyUnauthenticated() || authenticated.memory.isExceeded()) {
      sweep();
    }
    while (hasTooManyUnauthenticated()) {
      var unused = rejections.refusedBy(Limit.CONNECTIONS);
      unauthenticated
          .connections
          .iterator()
          .next()
          .close(
              Http2Frames.ENHANCE_YOUR_CALM,
              "unauthenticated connections use too many resources, and this one is the oldest;"
                  + " reconnect and send a token");
    }
    while (authenticated.memory.isExceeded()) {
      var unused = rejections.refusedBy(Limit.HEAP);
      authenticated.connections.stream()
          .max(Comparator.comparingLong(each -> each.bytes))
          .orElseThrow()
          .close(
              Http2Frames.ENHANCE_YOUR_CALM,
              "incomplete requests use more than " + authenticated.memory.maxBytes()
                  + " bytes of heap, or more than the node's data and other clients leave;"
                  + " send smaller headers, open fewer connections, or raise the node's -Xmx");
    }
  }

  /** Connections in the order of their arrival, and the sum of their estimates. */
  private static final class Budget {
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final ClientMemory.Account memory;
    private volatile int size;

    Budget(ClientMemory.Account memory) {
      this.memory = memory;
    }

    void add(Connection connection) {
      connections.add(connection);
      memory.add(connection.bytes);
      size = connections.size();
    }

    boolean remove(Connection connection) {
      boolean wasPresent = connections.remove(connection);
      memory.add(wasPresent ? -connection.bytes : 0);
      size = connections.size();
      return wasPresent;
    }
  }

  /** One connection. The guard's lock protects its estimates. */
  final class Connection {
    private final Socket socket;
    private final @Nullable InetSocketAddress address;
    private final CompletableFuture<Boolean> paired = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final CompletableFuture<Boolean> terminating = new CompletableFuture<>();
    private final CompletableFuture<Boolean> outputEnded = new CompletableFuture<>();
    private volatile @Nullable GuardedEngine engine;
    private volatile long lastTrafficMs = CLOCK.steadyMillis();
    private volatile boolean isAuthenticated = !needsAuthentication;
    private volatile boolean isClosed;
    private volatile boolean isHttp1;
    private volatile long trafficBytes;

    /** An authenticated connection normally counts as data towards the heap limit, but a full heap has no room for more data. */
    private long handlerBytes = rejections.clientMemory().isHeapFull() ? HEAP_PER_CONNECTION : 0;

    private long bytes = needsAuthentication ? HEAP_PER_CONNECTION : handlerBytes;

    private Connection(Socket socket) {
      this.socket = socket;
      this.address = (InetSocketAddress) socket.getRemoteSocketAddress();
    }

    boolean isAuthenticated() {
      return isAuthenticated;
    }

    boolean isClosed() {
      return isClosed;
    }

    Optional<InetSocketAddress> address() {
      return Optional.ofNullable(address);
    }

    Http1Tunnel openTunnel() {
      isHttp1 = true;
      Http1Tunnel tunnel = new Http1Tunnel(this);
      newTunnels.put(tunnel.path(), tunnel);
      outputEnded().thenRun(() -> newTunnels.remove(tunnel.path()));
      return tunnel;
    }

    /** Writes a tunnel's output without blocking, and returns the number of bytes written. */
    int write(ByteBuffer output) throws IOException {
      int written = socket.getChannel().write(output);
      if (written > 0) {
        Objects.requireNonNull(engine).respondedDirectly();
      }
      return written;
    }

    CompletionStage<Boolean> terminating() {
      return terminating;
    }

    CompletionStage<Boolean> outputEnded() {
      return outputEnded;
    }

    boolean hasOutputEnded() {
      return outputEnded.isDone();
    }

    void endOutput() {
      shutDown(socket.getChannel()::shutdownOutput);
      outputEnded.complete(true);
    }

    /** Records that Akka has closed the engine. */
    void release() {
      released.complete(true);
    }

    private Budget budget() {
      return isAuthenticated ? authenticated : unauthenticated;
    }

    void authenticate() {
      if (isAuthenticated) {
        return;
      }
      synchronized (ConnectionGuard.this) {
        if (unauthenticated.remove(this)) {
          isAuthenticated = true;
          trafficBytes = 0;
          bytes = handlerBytes;
          authenticated.add(this);
          enforce();
        }
      }
    }

    /** Takes the meter's current estimates. Closes connections if a budget is then exceeded. */
    void report(long ifUnauthenticated, long ifAuthenticated) {
      lastTrafficMs = CLOCK.steadyMillis();
      if (applicable(ifUnauthenticated, ifAuthenticated) != trafficBytes) {
        synchronized (ConnectionGuard.this) {
          long estimate = applicable(ifUnauthenticated, ifAuthenticated);
          long change = estimate - trafficBytes;
          trafficBytes = estimate;
          adjust(change);
        }
      }
    }

    private long applicable(long ifUnauthenticated, long ifAuthenticated) {
      return (isAuthenticated ? ifAuthenticated : ifUnauthenticated) / STEP_BYTES * STEP_BYTES;
    }

    private void charge(long more) {
      synchronized (ConnectionGuard.this) {
        handlerBytes += more;
        adjust(more);
      }
    }

    private void adjust(long change) {
      if (budget().connections.contains(this)) {
        bytes += change;
        budget().memory.add(change);
        enforce();
      }
    }

    void reject(TrafficMeter.Violation violation) {
      if (isClosed) {
        return;
      }
      int error = violation == TrafficMeter.Violation.FRAME_TOO_LARGE
          ? Http2Frames.FRAME_SIZE_ERROR
          : Http2Frames.ENHANCE_YOUR_CALM;
      close(
          error,
          switch (violation) {
            case FRAME_TOO_LARGE ->
              "an HTTP/2 frame is larger than " + Http2Frames.MAX_PAYLOAD_BYTES + " bytes";
            case HEADERS_TOO_LARGE ->
              "the headers of a call are larger than " + maxBlockBytes + " bytes "
                  + rejections.refusedBy(Limit.HEADER_BYTES);
            case EARLY_UPGRADE -> "the client sent HTTP/2 before the upgrade was accepted";
          });
    }

    /** Calls in flight may have been applied, so the GOAWAY frame excludes no stream. */
    private void close(int error, String reason) {
      synchronized (ConnectionGuard.this) {
        isClosed = true;
        remove(this);
      }
      if (logged.add(reason)) {
        log.warn(
            "closed the connection from {}: {}. This is logged only once.",
            address().map(origins).orElse(null),
            reason);
      }
      if (isPlaintext && !isHttp1) {
        try {
          socket.getChannel().write(Http2Frames.rejection(Integer.MAX_VALUE, error, reason));
        } catch (IOException e) {
          log.debug("cannot send GOAWAY to {}: {}", address, e.toString());
        }
      }
      shutDown();
    }

    /** Shuts down both directions, so that Akka notices whether it is reading or blocked in a write. */
    private void shutDown() {
      shutDown(socket::shutdownInput);
      endOutput();
    }

    private void shutDown(Closeable direction) {
      try {
        direction.close();
      } catch (IOException e) {
        log.debug("the connection from {} was already closed: {}", address, e.toString());
      }
    }

    private boolean awaitEngine() {
      try {
        return paired.get(PAIRING_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      } catch (ExecutionException | TimeoutException e) {
        return false;
      }
    }
  }
}
