package io.miso.redis.net;

import static java.util.Objects.requireNonNull;

import io.miso.node.socket.SocketLoop;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The socket of a client of this node. */
final class SocketEndpoint implements Endpoint, SocketLoop.Handler {
  private final SocketLoop loop;
  private final SocketChannel channel;
  private final Transport transport;
  private @Nullable SelectionKey key;
  private @Nullable Connection connection;

  SocketEndpoint(SocketLoop loop, SocketChannel channel, Transport transport) {
    this.loop = loop;
    this.channel = channel;
    this.transport = transport;
  }

  @Override
  public void attach(Connection owner) throws IOException {
    connection = owner;
    key = loop.register(channel, SelectionKey.OP_READ, this);
  }

  @Override
  public void ready(SelectionKey selected) {
    requireNonNull(connection).ready(selected.isValid() && selected.isReadable());
  }

  @Override
  public void abort() {
    requireNonNull(connection).abort();
  }

  @Override
  public String remoteAddress() {
    return new Address(
            channel.socket().getInetAddress().getHostAddress(), channel.socket().getPort())
        .toString();
  }

  @Override
  public String localAddress() {
    return new Address(
            channel.socket().getLocalAddress().getHostAddress(),
            channel.socket().getLocalPort())
        .toString();
  }

  @Override
  public void watch(boolean reads, boolean writes) {
    int interests = (reads ? SelectionKey.OP_READ : 0) | (writes ? SelectionKey.OP_WRITE : 0);
    if (requireNonNull(key).interestOps() != interests) {
      key.interestOps(interests);
    }
  }

  @Override
  public boolean read(ByteBuffer target) throws IOException {
    return transport.read(target);
  }

  @Override
  public void write(ByteBuffer source) throws IOException {
    transport.write(source);
  }

  @Override
  public boolean hasUnsentBytes() {
    return transport.hasUnsentBytes();
  }

  @Override
  public int bufferedBytes() {
    return transport.bufferedBytes();
  }

  @Override
  public void shutdown() throws IOException {
    if (!channel.socket().isOutputShutdown()) {
      transport.shutdown();
    }
  }

  @Override
  public void shutdownOutput() throws IOException {
    channel.shutdownOutput();
  }

  @Override
  public void close() {
    Connections.close(channel);
  }
}
