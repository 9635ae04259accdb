package io.miso.node.transport;

import akka.Done;
import akka.http.javadsl.ServerBinding;
import io.miso.node.socket.DirectServer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The ports of a node.
 *
 * @param peers the peer port if nodes have certificates; otherwise peers use the function port
 */
public record Listening(
    ServerBinding functions,
    Optional<ServerBinding> peers,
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
    return peers.orElse(functions).localAddress().getPort();
  }

  /** Stops accepting connections. Open ones stay open. */
  public CompletionStage<Done> unbind() {
    direct.unbind();
    return peers.isEmpty()
        ? functions.unbind()
        : functions.unbind().thenCombine(peers.get().unbind(), (one, other) -> one);
  }

  /** Closes connections as they become idle, and all of them after a time. */
  public CompletionStage<?> terminate(Duration patience) {
    guards.forEach(ConnectionGuard::terminate);
    CompletionStage<?> http = peers.isEmpty()
        ? functions.terminate(patience)
        : functions
            .terminate(patience)
            .thenCombine(peers.get().terminate(patience), (one, other) -> one);
    return http.thenCombine(direct.terminate(patience), (one, other) -> one);
  }
}
