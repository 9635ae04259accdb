package io.miso.direct;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.Redirect;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** Follows a {@link Redirect}. */
public final class DirectDialer {

  /** Short, because a firewall that drops packets to the port delays every connection by this much. */
  private static final long CONNECT_MS = 200;

  private static final long GREETING_MS = 1_000;

  /** The start of every greeting, so that a redirect cannot make a client write to a program that is not a node. */
  public static final ByteString GREETING_PREFIX = ByteString.copyFromUtf8("MISO");

  private DirectDialer() {}

  /**
   * Connects to the Unix socket or else to the port, and presents the ticket. Blocks for a few seconds at most.
   *
   * @param host the address at which the node's gRPC port was reached
   * @return a non-blocking channel that is ready for frames
   * @throws IOException if the caller has to stay on gRPC
   */
  public static SocketChannel connect(InetAddress host, Redirect redirect) throws IOException {
    if (!redirect.getGreeting().startsWith(GREETING_PREFIX)) {
      throw new ProtocolException("the redirect has an invalid greeting");
    }
    if (!redirect.getSocket().isEmpty()) {
      try {
        SocketAddress socket = UnixDomainSocketAddress.of(redirect.getSocket());
        return connect(SocketChannel.open(StandardProtocolFamily.UNIX), socket, redirect);
      } catch (IOException | IllegalArgumentException | UnsupportedOperationException elsewhere) {
        // The socket is on another machine or in another container.
        return connectToPort(host, redirect);
      }
    }
    return connectToPort(host, redirect);
  }

  private static SocketChannel connectToPort(InetAddress host, Redirect redirect)
      throws IOException {
    if (redirect.getPort() < 1 || redirect.getPort() > Character.MAX_VALUE) {
      throw new ProtocolException("the redirect has no valid port");
    }
    return connect(SocketChannel.open(), new InetSocketAddress(host, redirect.getPort()), redirect);
  }

  private static SocketChannel connect(
      SocketChannel channel, SocketAddress address, Redirect redirect) throws IOException {
    try (Selector selector = Selector.open()) {
      SelectionKey key = channel.configureBlocking(false).register(selector, 0);
      if (address instanceof InetSocketAddress) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      }
      if (!channel.connect(address)) {
        await(key, SelectionKey.OP_CONNECT, CONNECT_MS);
        channel.finishConnect();
      }
      ByteBuffer greeting = ByteBuffer.allocate(redirect.getGreeting().size());
      do {
        await(key, SelectionKey.OP_READ, GREETING_MS);
      } while (channel.read(greeting) >= 0 && greeting.hasRemaining());
      if (!greeting.flip().equals(redirect.getGreeting().asReadOnlyByteBuffer())) {
        throw new ProtocolException("another program listens at " + address);
      }
      ByteBuffer ticket = redirect.getTicket().asReadOnlyByteBuffer();
      channel.write(ticket);
      if (ticket.hasRemaining()) {
        throw new ProtocolException("the ticket is too long");
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static void await(SelectionKey key, int operation, long timeoutMs) throws IOException {
    if (key.interestOps(operation).selector().select(ready -> {}, timeoutMs) == 0) {
      throw new SocketTimeoutException("no response within " + timeoutMs + " ms");
    }
  }
}
