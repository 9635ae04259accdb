package io.miso.node.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Connections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The budgets of a node with a heap of 128 MiB, which are 16 MiB each. */
final class ConnectionGuardTest {
  private static final long HEAP = 128 << 20;

  private final ServerSocketChannel server =
      ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  private final List<SocketChannel> channels = new ArrayList<>();

  ConnectionGuardTest() throws IOException {}

  /** Plays the part of Akka for one connection. */
  private final class Client {
    private final SocketChannel dialled;
    private final SocketChannel accepted;
    private final SSLEngine engine;
    private int stream = -1;

    Client(ConnectionGuard guard) throws IOException {
      this(guard, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    }

    Client(ConnectionGuard guard, String firstBytes) throws IOException {
      dialled = SocketChannel.open(server.getLocalAddress());
      channels.add(dialled);
      accepted = server.accept();
      channels.add(accepted);
      guard.afterConnect(accepted.socket());
      engine = guard.newEngine();
      send(ByteBuffer.wrap(firstBytes.getBytes(US_ASCII)));
    }

    void send(ByteBuffer bytes) throws IOException {
      engine.unwrap(bytes, ByteBuffer.allocate(20_000));
    }

    /** Opens streams without a body, each with headers that can take half a MiB of heap. */
    void openStreams(int count) throws IOException {
      for (int i = 0; i < count; i++) {
        stream += 2;
        send(ByteBuffer.allocate(9 + 16_384)
            .putInt(16_384 << 8 | Http2Frames.HEADERS)
            .put((byte) Http2Frames.END_HEADERS)
            .putInt(stream)
            .rewind());
      }
    }

    boolean isClosed() {
      return accepted.socket().isInputShutdown();
    }
  }

  private static ConnectionGuard guard(boolean needsTokens) {
    return ConnectionGuard.plaintext(needsTokens, Connections.defaults(), HEAP, new LimitCounts());
  }

  @AfterEach
  void close() throws IOException {
    server.close();
    for (SocketChannel each : channels) {
      each.close();
    }
  }

  @Test
  void connection_isClosedOnceItHasBeenIdleLongEnough() throws IOException {
    ConnectionGuard guard = guard(false);
    Client client = new Client(guard);

    guard.closeIdle(Duration.ofHours(1));
    assertThat(client.isClosed()).isFalse();

    guard.closeIdle(Duration.ZERO);
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void unauthenticatedConnections_shareABudget_andTheOldestIsClosed() throws IOException {
    ConnectionGuard guard = guard(true);
    Client oldest = new Client(guard);
    Client newest = new Client(guard);
    oldest.openStreams(10);
    newest.openStreams(20);
    assertThat(oldest.isClosed()).isFalse();

    newest.openStreams(2);

    assertThat(oldest.isClosed()).isTrue();
    assertThatThrownBy(() -> oldest.send(ByteBuffer.allocate(9)))
        .hasMessageContaining("exceeded a limit");
    assertThat(newest.isClosed()).isFalse();
  }

  @Test
  void authenticatedConnections_shareABudget_andTheLargestIsClosed() throws IOException {
    ConnectionGuard guard = guard(false);
    Client small = new Client(guard);
    Client large = new Client(guard);
    large.openStreams(30);
    small.openStreams(3);

    assertThat(large.isClosed()).isTrue();
    assertThat(small.isClosed()).isFalse();
  }

  @Test
  void http1Connection_isClosedWithoutAnHttp2Frame() throws IOException {
    ConnectionGuard guard = guard(true);
    Client http1 = new Client(guard, "POST /v1/f/-/batch HTTP/1.1\r\nHost: localhost\r\n");

    new Client(guard).openStreams(20);
    new Client(guard).openStreams(12);

    assertThat(http1.isClosed()).isTrue();
    assertThat(http1.dialled.read(ByteBuffer.allocate(1))).isEqualTo(-1);
  }

  @Test
  void closedConnection_freesItsShare() throws IOException {
    ConnectionGuard guard = guard(true);
    Client staying = new Client(guard);
    Client leaving = new Client(guard);
    leaving.openStreams(30);
    leaving.accepted.close();

    staying.openStreams(30);

    assertThat(staying.isClosed()).isFalse();
  }

  @Test
  void connectionsOpenedOnAFullHeap_countAsClientMemory_untilTheyClose() throws IOException {
    LimitCounts limits = new LimitCounts();
    ConnectionGuard guard = ConnectionGuard.plaintext(false, Connections.defaults(), HEAP, limits);
    ClientMemory memory = limits.clientMemory();
    memory.measuredFull();
    long before = memory.available(Long.MAX_VALUE);

    Client client = new Client(guard);
    assertThat(memory.available(Long.MAX_VALUE)).isLessThan(before - 100_000);

    client.accepted.close();
    guard.sweep();
    assertThat(memory.available(Long.MAX_VALUE)).isEqualTo(before);
  }

  @Test
  void smallHeap_lowersTheNumberOfConnections() {
    assertThat(guard(false).maxConnections()).isEqualTo(409);
  }
}
