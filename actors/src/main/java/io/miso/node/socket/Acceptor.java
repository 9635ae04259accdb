package io.miso.node.socket;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections, greets them and reads their tickets. All methods run on one loop. */
final class Acceptor {

  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

  /** The listen backlog, and the highest limit on connections without a ticket. */
  static final int MAX_WAITING = 1_024;

  private final SocketLoop loop;
  private final ByteString greeting;
  private final int maxWaiting;
  private final int maxTicks;
  private final BooleanSupplier hasRoom;
  private final BiConsumer<SelectionKey, ByteString> presented;
  private final List<SelectionKey> listeners = new ArrayList<>();
  private final Set<Waiting> waiting = new LinkedHashSet<>();

  /**
   * Creates an acceptor without a listener.
   *
   * @param maxWaiting beyond this many connections without a ticket, the oldest is closed
   * @param maxTicks the time for sending the ticket
   * @param presented takes over the key of a connection, with the bytes that it sent as its ticket
   */
  Acceptor(
      SocketLoop loop,
      ByteString greeting,
      int maxWaiting,
      int maxTicks,
      BooleanSupplier hasRoom,
      BiConsumer<SelectionKey, ByteString> presented) {
    this.loop = loop;
    this.greeting = greeting;
    this.maxWaiting = maxWaiting;
    this.maxTicks = maxTicks;
    this.hasRoom = hasRoom;
    this.presented = presented;
  }

  static ServerSocketChannel bind(InetSocketAddress address) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      return server.bind(address, MAX_WAITING);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  void listen(ServerSocketChannel server) {
    try {
      server.configureBlocking(false);
      listeners.add(loop.register(server, SelectionKey.OP_ACCEPT, new Listener(server)));
    } catch (IOException e) {
      LOG.warn("cannot accept connections at {}: {}", server, e.toString());
      close(server);
    }
  }

  /** Counts a second. */
  void tick() {
    List.copyOf(waiting).stream().filter(each -> ++each.ticks > maxTicks).forEach(Waiting::abort);
    listeners.stream()
        .filter(SelectionKey::isValid)
        .forEach(key -> key.interestOps(SelectionKey.OP_ACCEPT));
  }

  /** Stops listening. Connections that were accepted may still present their tickets. */
  void unbind() {
    for (SelectionKey key : listeners) {
      close(key.channel());
      try {
        // The port stays bound until the selector has dropped the key. Other events are reported
        // again.
        key.selector().selectNow(ready -> {});
      } catch (IOException e) {
        LOG.debug("cannot release a port at once: {}", e.toString());
      }
    }
  }

  static void close(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a socket: {}", e.toString());
    }
  }

  private void greet(SocketChannel channel) {
    if (!hasRoom.getAsBoolean()) {
      close(channel);
      return;
    }
    if (waiting.size() == maxWaiting) {
      waiting.iterator().next().abort();
    }
    Waiting next = new Waiting(channel);
    waiting.add(next);
    try {
      channel.configureBlocking(false);
      if (channel.getLocalAddress() instanceof InetSocketAddress) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        KeepAlive.enable(channel);
      }
      channel.write(greeting.asReadOnlyByteBuffer());
      loop.register(channel, SelectionKey.OP_READ, next);
    } catch (IOException e) {
      LOG.debug("a new direct connection failed: {}", e.toString());
      next.abort();
    }
  }

  private final class Listener implements SocketLoop.Handler {
    private final ServerSocketChannel server;

    private Listener(ServerSocketChannel server) {
      this.server = server;
    }

    @Override
    public void ready(SelectionKey key) {
      try {
        SocketChannel channel = server.accept();
        if (channel != null) {
          greet(channel);
        }
      } catch (IOException e) {
        LOG.debug("cannot accept a direct connection: {}", e.toString());
        // Without a free descriptor, the loop would spin. The next tick resumes accepting.
        if (key.isValid()) {
          key.interestOps(0);
        }
      }
    }

    @Override
    public void abort() {
      close(server);
    }
  }

  /** A connection that has not sent its ticket yet. */
  private final class Waiting implements SocketLoop.Handler {
    private final SocketChannel channel;
    private final ByteBuffer ticket = ByteBuffer.allocate(Tickets.BYTES);
    private int ticks;

    private Waiting(SocketChannel channel) {
      this.channel = channel;
    }

    @Override
    public void ready(SelectionKey key) {
      try {
        if (channel.read(ticket) < 0) {
          abort();
        } else if (!ticket.hasRemaining()) {
          waiting.remove(this);
          presented.accept(key.interestOps(0), ByteString.copyFrom(ticket.array()));
        }
      } catch (IOException e) {
        LOG.debug("a direct connection failed before its ticket: {}", e.toString());
        abort();
      }
    }

    @Override
    public void abort() {
      waiting.remove(this);
      close(channel);
    }
  }
}
