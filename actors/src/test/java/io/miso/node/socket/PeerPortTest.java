package io.miso.node.socket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.TestNodes;
import io.miso.node.identity.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections without a ticket. The test takes the place of the gRPC server. */
final class PeerPortTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final int MAX_CONNECTIONS = 2;
  private static final int TIMEOUT_MS = 60_000;

  private final DirectServer direct =
      new DirectServer(TestNodes.settings(""), 1, 10, NodeClock.system(), () -> true);
  private final ServerSocket grpc = new ServerSocket(0, 10, HOST);
  private final PeerPort port = new PeerPort(
      new InetSocketAddress(HOST, 0),
      new InetSocketAddress(HOST, grpc.getLocalPort()),
      direct,
      MAX_CONNECTIONS,
      () -> true);
  private final List<Socket> sockets = new ArrayList<>();

  PeerPortTest() throws IOException {
    grpc.setSoTimeout(TIMEOUT_MS);
  }

  @AfterEach
  void stop() throws IOException {
    port.close();
    direct.close();
    grpc.close();
    for (Socket each : sockets) {
      each.close();
    }
  }

  @Test
  void moreBytesThanTheBuffersHold_passInBothDirections_beforeTheEnd() throws Exception {
    byte[] bytes = new byte[8 << 20];
    new Random(1).nextBytes(bytes);
    Socket client = connect(0);

    var request = sendAndEnd(client, bytes);
    Socket server = accept();
    assertThat(Arrays.mismatch(server.getInputStream().readAllBytes(), bytes)).isNegative();
    var response = sendAndEnd(server, bytes);
    assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), bytes)).isNegative();
    request.get(60, SECONDS);
    response.get(60, SECONDS);
  }

  @Test
  void origin_isTheAddressOfTheClient() throws IOException {
    Socket client = connect(Tickets.BYTES);
    Socket server = accept();
    server.getInputStream().skipNBytes(1);

    assertThat(port.originOf((InetSocketAddress) server.getRemoteSocketAddress()))
        .isEqualTo(client.getLocalSocketAddress());
  }

  @Test
  void connectionBeyondTheLimit_isClosed_untilTheServerClosesAnother() throws IOException {
    Socket first = connect(Tickets.BYTES);
    Socket server = accept();
    for (int i = 0; i < MAX_CONNECTIONS; i++) {
      connect(Tickets.BYTES);
      accept();
    }
    assertClosed(connect(Tickets.BYTES));

    server.close();
    assertClosed(first);
    connect(Tickets.BYTES);
    assertThat(accept().getInputStream().read()).isZero();
  }

  @Test
  void silentConnection_isClosed_forANewerOneOrAfterSomeTicks() throws IOException {
    Socket older = connect(0);
    Socket newer = connect(0);
    assertClosed(older);

    IntStream.rangeClosed(0, PeerPort.MAX_SILENT_TICKS).forEach(second -> port.tick());
    assertClosed(newer);
  }

  @Test
  @Timeout(60)
  void clientThatReadsNothing_isClosedAfterSomeTicks() throws Exception {
    connect(Tickets.BYTES);
    Socket server = accept();
    byte[] chunk = new byte[1 << 16];
    FutureTask<Void> output = inBackground(() -> {
      while (true) {
        server.getOutputStream().write(chunk);
      }
    });

    while (!output.isDone()) {
      IntStream.rangeClosed(0, ForwardedConnection.MAX_STALLED_TICKS)
          .forEach(second -> port.tick());
      // This waits for the loop, and so for the ticks.
      port.unbind().toCompletableFuture().get(60, SECONDS);
    }
    assertThatThrownBy(output::get).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void unbind_freesThePort_andKeepsConnections() throws Exception {
    Socket client = connect(Tickets.BYTES);
    Socket server = accept();

    port.unbind().toCompletableFuture().get(60, SECONDS);

    new ServerSocket(port.port(), 1, HOST).close();
    server.getOutputStream().write(7);
    assertThat(client.getInputStream().read()).isEqualTo(7);
  }

  private static void assertClosed(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read()).isEqualTo(-1);
  }

  private static FutureTask<Void> sendAndEnd(Socket socket, byte[] bytes) {
    return inBackground(() -> {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      return null;
    });
  }

  private static FutureTask<Void> inBackground(Callable<Void> work) {
    FutureTask<Void> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  private Socket connect(int firstBytes) throws IOException {
    Socket socket = opened(new Socket(HOST, port.port()));
    socket.getOutputStream().write(new byte[firstBytes]);
    return socket;
  }

  private Socket accept() throws IOException {
    return opened(grpc.accept());
  }

  private Socket opened(Socket socket) throws IOException {
    sockets.add(socket);
    socket.setSoTimeout(TIMEOUT_MS);
    return socket;
  }
}
