package io.miso.node.socket;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies bytes between an accepted connection and a local server, until the server closes. Only its addresses may be read outside the loop. */
final class ForwardedConnection implements SocketLoop.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedConnection.class);

  /** Each direction holds at most this much heap, and only while its receiver is full. */
  private static final int CHUNK_BYTES = 16 * 1024;

  /** While a client takes no output, the end of the server's side cannot be seen. */
  static final int MAX_STALLED_TICKS = 300;

  private final SocketLoop loop;
  private final SocketChannel client;
  private final SocketChannel server;
  private final SelectionKey clientKey;
  private final InetSocketAddress origin;
  private final Direction input;
  private final Direction output;
  private final Consumer<ForwardedConnection> closed;
  private volatile @Nullable SocketAddress seenAt;

  /** @param firstBytes the input that was already read */
  ForwardedConnection(
      SocketLoop loop,
      SelectionKey accepted,
      ByteString firstBytes,
      Consumer<ForwardedConnection> closed)
      throws IOException {
    this.loop = loop;
    this.clientKey = accepted;
    this.closed = closed;
    this.client = (SocketChannel) accepted.channel();
    this.origin = (InetSocketAddress) client.getRemoteAddress();
    this.server = SocketChannel.open();
    this.input = new Direction(client, server, firstBytes);
    this.output = new Direction(server, client, ByteString.EMPTY);
  }

  InetSocketAddress origin() {
    return origin;
  }

  /** Returns true if the server sees this connection coming from the address. */
  boolean isSeenAt(InetSocketAddress address) {
    return address.equals(seenAt);
  }

  void connect(InetSocketAddress address) {
    clientKey.attach(this);
    try {
      server.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      server.connect(address);
      turn();
    } catch (IOException e) {
      fail(e);
    }
  }

  @Override
  public void ready(SelectionKey key) {
    try {
      turn();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void turn() throws IOException {
    if (!server.finishConnect()) {
      loop.register(server, SelectionKey.OP_CONNECT, this);
      return;
    }
    seenAt = server.getLocalAddress();
    // The output comes first, because a server that has closed may have sent the reason.
    output.copy();
    if (output.isAtEnd) {
      abort();
      return;
    }
    input.copy();
    clientKey.interestOps(input.readInterest() | output.writeInterest());
    loop.register(server, output.readInterest() | input.writeInterest(), this);
  }

  /** Counts a second. */
  void tick() {
    if (output.unsent.hasRemaining()) {
      output.stalledTicks++;
      // The selector reports a writable socket only after a slow reader has freed much of its
      // buffer.
      ready(clientKey);
    }
    if (output.stalledTicks > MAX_STALLED_TICKS) {
      fail(new SocketTimeoutException("the client read nothing for " + MAX_STALLED_TICKS + " s"));
    }
  }

  private void fail(IOException cause) {
    LOG.debug("the connection from {} failed: {}", origin, cause.toString());
    abort();
  }

  @Override
  public void abort() {
    closed.accept(this);
    Acceptor.close(client);
    Acceptor.close(server);
  }

  private final class Direction {
    private final SocketChannel from;
    private final SocketChannel to;
    private ByteBuffer unsent;
    private boolean isAtEnd;
    private int stalledTicks;

    private Direction(SocketChannel from, SocketChannel to, ByteString first) {
      this.from = from;
      this.to = to;
      this.unsent = first.asReadOnlyByteBuffer();
    }

    private void copy() throws IOException {
      if (unsent.hasRemaining() && to.write(unsent) > 0) {
        stalledTicks = 0;
      }
      if (unsent.hasRemaining() || isAtEnd) {
        return;
      }
      ByteBuffer chunk = ByteBuffer.wrap(loop.readScratch(), 0, CHUNK_BYTES);
      isAtEnd = from.read(chunk) < 0;
      to.write(chunk.flip());
      unsent = ByteBuffer.allocate(chunk.remaining()).put(chunk).flip();
      if (isAtEnd) {
        to.shutdownOutput();
      }
    }

    private int readInterest() {
      return isAtEnd || unsent.hasRemaining() ? 0 : SelectionKey.OP_READ;
    }

    private int writeInterest() {
      return unsent.hasRemaining() ? SelectionKey.OP_WRITE : 0;
    }
  }
}
