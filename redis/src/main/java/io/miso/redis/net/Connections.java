package io.miso.redis.net;

import io.miso.node.security.RejectionLog;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.NodeSettings;
import io.miso.node.socket.SocketLoop;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.Statistics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients' connections, with the limits that they share. All methods run on the event loop. */
public final class Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  static final int READ_BYTES = 64 * 1024;

  /** The limit for one request or one client's replies on a full heap. It fits into the reserve of {@link ClientMemory}. */
  private static final long MAX_BYTES_ON_FULL_HEAP = Runtime.getRuntime().maxMemory() / 16;

  /** The reply to a client beyond the limit. */
  public static final String TOO_MANY = "-ERR max number of clients reached\r\n";

  private final ServerContext context;

  private final Function<Connection, RequestHandler> handlers;
  private final NodeSettings.Redis settings;
  private final ClientMemory.Account memory;

  private final Set<Connection> open = new LinkedHashSet<>();
  private final ByteBuffer readBuffer = ByteBuffer.allocate(READ_BYTES);

  /** During {@link #poll}, {@link #readBuffer} can still hold the pipeline of the interrupted client. */
  private final ByteBuffer pollBuffer = ByteBuffer.allocate(READ_BYTES);

  private final ByteBuffer noInput = ByteBuffer.allocate(0);
  private final RejectionLog evictions = new RejectionLog(LOG, "disconnected a Redis client");
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /** The handlers of evicted connections whose memory no longer counts, but is not yet free. */
  private final Queue<RequestHandler> evicted = new ArrayDeque<>();

  private @Nullable Acceptor acceptor;
  private boolean isListening = true;
  private boolean isPolling;

  public Connections(ServerContext context, Function<Connection, RequestHandler> handlers) {
    this.context = context;

    this.handlers = handlers;
    this.settings = context.settings();
    this.memory = context.node().clientMemory().open(settings.totalBufferBytes());
  }

  /** Starts to accept connections on a bound socket. */
  public void listen(SocketLoop loop, ServerSocketChannel socket, @Nullable SSLContext tls)
      throws IOException {
    acceptor = new Acceptor(this, loop, socket, tls);
  }

  /** Accepts connections and gives each a turn, while the command of one connection occupies the event loop. */
  public void poll(Connection interrupted) {
    isPolling = true;
    try {
      if (acceptor != null) {
        acceptor.poll();
      }
      List<Connection> others = new ArrayList<>(open);
      others.remove(interrupted);
      // Evicting frees no memory before the command ends, so further requests have to wait.
      others.stream().takeWhile(each -> evicted.isEmpty()).forEach(Connection::poll);
    } finally {
      isPolling = false;
    }
  }

  /** Ends stalled pipelines, and accepts connections again after a failure. Must run once per second. */
  public void tick() {
    List.copyOf(open).forEach(Connection::checkProgress);
    if (acceptor != null) {
      acceptor.resume();
    }
  }

  /** Returns true if the port has its maximum number of clients. */
  public boolean isFull() {
    return open.size() >= settings.maxClients();
  }

  /** Returns false once the port is shutting down. */
  public boolean isListening() {
    return isListening;
  }

  /** Starts to serve a client. */
  public Connection add(Endpoint endpoint) throws IOException {
    Connection connection = new Connection(this, endpoint);
    open.add(connection);
    statistics().acceptedConnections.add(1);
    statistics().connectedClients.add(1);
    return connection;
  }

  /** Stops listening, and closes each connection after the replies to the requests that have arrived. The stage completes when all are closed. */
  public CompletionStage<Void> drain() {
    stopListening();
    List.copyOf(open).forEach(Connection::drain);
    completeIfDrained();
    return drained;
  }

  /** Closes all sockets at once. */
  public void abort() {
    stopListening();
    List.copyOf(open).forEach(Connection::abort);
  }

  private void stopListening() {
    isListening = false;
    if (acceptor != null) {
      acceptor.close();
    }
  }

  void closed(Connection connection) {
    open.remove(connection);
    statistics().connectedClients.add(-1);
    completeIfDrained();
  }

  private void completeIfDrained() {
    if (open.isEmpty() && !isListening) {
      drained.complete(null);
    }
  }

  /** Records a change in a connection's buffers. Disconnects the largest client if all together exceed their limit. */
  void account(long growth) {
    statistics().bufferedBytes.add(growth);
    memory.add(growth);
    while (growth > 0 && memory.isExceeded()) {
      Collections.max(open, Comparator.comparingLong(Connection::bufferedBytes)).evict();
    }
  }

  void refusedPipeline() {
    evictions.warn(
        "its pipeline is too long, and it does not read the replies (setting miso.redis.client-buffer)");
  }

  /** Frees the state of evicted clients. A later task would be too late, because one poll of the sockets can fill the heap many times. */
  void releaseEvicted() {
    while (!isPolling && !evicted.isEmpty()) {
      evicted.remove().closed();
    }
  }

  void evicted(RequestHandler handler) {
    evicted.add(handler);
    context.execute(this::releaseEvicted);
    statistics().evictedClients.add(1);
    evictions.warn(
        "it does not read its replies, sends too much, or waits for too many keys or channels (settings miso.redis.client-buffer and miso.redis.total-buffer;"
            + " the limit is lower if data or other clients fill the heap)");
  }

  RequestHandler newHandler(Connection connection) {
    return handlers.apply(connection);
  }

  ServerContext context() {
    return context;
  }

  Statistics statistics() {
    return context.statistics();
  }

  int maxClientBytes() {
    return context.node().isFull()
        ? (int) Math.min(settings.clientBufferBytes(), MAX_BYTES_ON_FULL_HEAP)
        : settings.clientBufferBytes();
  }

  /** Returns the buffer that all connections read into. */
  ByteBuffer readBuffer() {
    return isPolling ? pollBuffer : readBuffer;
  }

  ByteBuffer noInput() {
    return noInput;
  }

  boolean isPolling() {
    return isPolling;
  }

  static void close(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a socket: {}", e.toString());
    }
  }

  long steadyMillis() {
    return context.clock().steadyMillis();
  }
}
