package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class PortProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final CompletableFuture<Integer> probesLeftAtReturn = new CompletableFuture<>();
  private final SessionThread thread =
      SessionThread.start(probesLeftAtReturn::completeExceptionally);

  @AfterEach
  void endThread() {
    thread.end();
  }

  @Test
  @EnabledOnOs(OS.LINUX) // drops packets to a listener whose backlog is full
  void onlyAConnectionAfterDroppedPackets_isAReturn() throws IOException {
    try (ReservedPort refusing = new ReservedPort();
        ServerSocket open = new ServerSocket(0, 50, LOOPBACK);
        ServerSocket dropping = new ServerSocket(0, 1, LOOPBACK);
        Socket first = new Socket();
        Socket second = new Socket()) {
      first.connect(dropping.getLocalSocketAddress());
      second.connect(dropping.getLocalSocketAddress());
      Queue<Integer> ports = new ArrayDeque<>(List.of(
          refusing.number(),
          open.getLocalPort(),
          dropping.getLocalPort(),
          refusing.number(),
          open.getLocalPort()));
      PortProbe probe = new PortProbe(
          thread,
          () ->
              Optional.ofNullable(ports.poll()).map(port -> new InetSocketAddress(LOOPBACK, port)),
          () -> probesLeftAtReturn.complete(ports.size()));

      thread.executeUnlessEnded(probe::start);

      assertThat(probesLeftAtReturn).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(0);
    }
  }
}
