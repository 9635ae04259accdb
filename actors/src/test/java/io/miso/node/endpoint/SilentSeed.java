package io.miso.node.endpoint;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A seed that accepts connections and says nothing, so that a node's first operations wait until it hangs up. */
final class SilentSeed implements AutoCloseable {
  private final ServerSocket socket;

  SilentSeed() throws IOException {
    socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  ServedNode knownTo() {
    return knownTo("");
  }

  /** As {@link #knownTo()}, with further settings changed. */
  ServedNode knownTo(String changed) {
    return new ServedNode(
        changed + "\ndiscovery.seeds = [\"127.0.0.1:" + socket.getLocalPort() + "\"]");
  }

  /** Closes all present and future connections, which ends the node's first round. The port stays bound, so that no other node gets it. */
  void hangUp() {
    Thread thread = new Thread(this::closeConnections, "silent-seed");
    thread.setDaemon(true);
    thread.start();
  }

  void hangUpAfter(Duration delay) {
    CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)
        .execute(this::hangUp);
  }

  private void closeConnections() {
    try {
      while (true) {
        socket.accept().close();
      }
    } catch (IOException closed) {
      // The test has closed the socket.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
