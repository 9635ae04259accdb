package io.miso.node.transport;

import akka.Done;
import akka.http.javadsl.ServerBinding;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.PeerPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The ports of a node.
 *
 * @param peers the gRPC server for peers if nodes have certificates; otherwise peers use the function port
 * @param shared the listener in front of that server, unless direct connections are off
 */
public record Listening(
    ServerBinding functions,
    Optional<ServerBinding> peers,
    Optional<PeerPort> shared,
    List<ConnectionGuard> guards,
    DirectServer direct) {

  /** Completes when the connections are gone after {@link #terminate}, in a second at most. */
  public CompletionStage<Void> drain() {
    return CompletableFuture.allOf(guards.stream()
        .map(guard -> guard.drain().toCompletableFuture())
        .toArray(CompletableFuture<?>[]::new));
  }

  /** Returns the address that functions connect to. */
  public InetSocketAddress address() {
    return functions.localAddress();
  }

  /** Returns the port that peers connect to. */
  public int peerPort() {
    return shared
        .map(PeerPort::port)
        .orElseGet(() -> peers.orElse(functions).localAddress().getPort());
  }

  /** Stops accepting connections. Open ones stay open. */
  public CompletionStage<Done> unbind() {
    direct.unbind();
    return peers.isEmpty()
        ? functions.unbind()
        : functions
            .unbind()
            .thenCombine(peers.get().unbind(), (one, other) -> one)
            .thenCombine(unbindShared(), (one, other) -> one);
  }

  /** Closes connections as they become idle, and all of them after a time. */
  public CompletionStage<?> terminate(Duration patience) {
    CompletionStage<Void> unbound = unbindShared();
    guards.forEach(ConnectionGuard::terminate);
    CompletionStage<?> http = peers.isEmpty()
        ? functions.terminate(patience)
        : functions
            .terminate(patience)
            .thenCombine(peers.get().terminate(patience), (one, other) -> one);
    return http.thenCombine(direct.terminate(patience), (one, other) -> one)
        .thenCombine(unbound, (one, other) -> one);
  }

  private CompletionStage<Void> unbindShared() {
    return shared.map(PeerPort::unbind).orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /** Enforces the timeouts of the sockets that Akka does not own. Call this every second. */
  public void tick() {
    direct.tick();
    shared.ifPresent(PeerPort::tick);
  }

  /** Closes the sockets that Akka does not own. */
  public void close() {
    direct.close();
    shared.ifPresent(PeerPort::close);
  }
}
