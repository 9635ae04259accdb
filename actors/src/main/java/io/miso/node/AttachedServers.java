package io.miso.node;

import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.identity.NodeClock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The servers that are attached to a node. This class is thread-safe. */
final class AttachedServers {

  /** Both steps together fit into the second that the node's own clients get. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(700);

  /** The stop itself makes a function change its primary or standby. A command waits up to five seconds for that, and then needs its reply. */
  private static final Duration RELAYED_DRAIN_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration STOP_TIMEOUT = Duration.ofMillis(300);

  private final List<AttachedServer> servers = new CopyOnWriteArrayList<>();

  void add(AttachedServer server) {
    servers.add(server);
  }

  List<InetSocketAddress> addresses() {
    return servers.stream().map(AttachedServer::socketAddress).toList();
  }

  long operations() {
    return servers.stream().mapToLong(AttachedServer::operations).sum();
  }

  /** Returns the node's status with the descriptions of the servers. */
  StatusResponse describedIn(StatusResponse status) {
    StatusResponse.Builder described = status.toBuilder();
    servers.forEach(server -> server.describe(described));
    return described.build();
  }

  /** Drains and then stops the servers. The stage never fails, and completes within a second unless commands may be relayed to a primary. */
  CompletionStage<?> shutDown(boolean mayRelay) {
    Duration timeout = mayRelay ? RELAYED_DRAIN_TIMEOUT : DRAIN_TIMEOUT;
    return Farewell.within(
            NodeClock.system(), "finishing Redis commands", timeout, all(AttachedServer::drain))
        .thenCompose(drained -> stop());
  }

  CompletionStage<?> stop() {
    return Farewell.within(
        NodeClock.system(), "closing the Redis port", STOP_TIMEOUT, all(AttachedServer::stop));
  }

  private CompletionStage<?> all(Function<AttachedServer, CompletionStage<?>> step) {
    return CompletableFuture.allOf(servers.stream()
        .map(server -> step.apply(server).toCompletableFuture())
        .toArray(CompletableFuture<?>[]::new));
  }
}
