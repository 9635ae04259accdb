package io.miso.redis.net;

import io.miso.node.socket.KeepAlive;
import io.miso.node.socket.SocketLoop;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening socket. All methods run on the event loop. */
final class Acceptor implements SocketLoop.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final int ACCEPTS_PER_TURN = 64;

  private final Connections owner;
  private final SocketLoop loop;
  private final ServerSocketChannel server;
  private final SelectionKey key;
  private final @Nullable SSLContext tls;
  private final ByteBuffer tlsScratch = ByteBuffer.allocate(Connections.READ_BYTES);

  Acceptor(Connections owner, SocketLoop loop, ServerSocketChannel server, @Nullable SSLContext tls)
      throws IOException {
    this.owner = owner;
    this.loop = loop;
    this.server = server;
    this.tls = tls;
    server.configureBlocking(false);
    this.key = loop.register(server, SelectionKey.OP_ACCEPT, this);
  }

  @Override
  public void ready(SelectionKey selected) {
    try {
      for (int left = ACCEPTS_PER_TURN; left > 0; left--) {
        SocketChannel channel = server.accept();
        if (channel == null) {
          return;
        }
        admit(channel);
      }
    } catch (IOException e) {
      LOG.debug("cannot accept a Redis connection: {}", e.toString());
      // Without a free descriptor, the loop would spin.
      if (key.isValid()) {
        key.interestOps(0);
      }
    }
  }

  /** Accepts connections outside the loop's own polling. */
  void poll() {
    if (key.isValid()) {
      ready(key);
    }
  }

  /** Accepts connections again after a failure. */
  void resume() {
    if (key.isValid()) {
      key.interestOps(SelectionKey.OP_ACCEPT);
    }
  }

  @Override
  public void abort() {
    owner.abort();
  }

  void close() {
    Connections.close(server);
  }

  private void admit(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      if (owner.isFull() || owner.context().node().isShortOfDescriptors()) {
        owner.statistics().rejectedConnections.add(1);
        if (tls == null) {
          channel.write(StandardCharsets.US_ASCII.encode(Connections.TOO_MANY));
        }
        Connections.close(channel);
        return;
      }
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      KeepAlive.enable(channel);
      Transport transport =
          tls == null ? new Transport.Plain(channel) : new TlsTransport(channel, tls, tlsScratch);
      owner.add(new SocketEndpoint(loop, channel, transport)).enforceMemoryLimit();
    } catch (IOException e) {
      LOG.debug("a new Redis connection failed: {}", e.toString());
      Connections.close(channel);
    }
  }
}
