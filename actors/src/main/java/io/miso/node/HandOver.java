package io.miso.node;

import io.miso.node.actor.NodeSystem;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.storage.Turns;
import io.miso.node.transport.OpenConnections;
import io.miso.node.transport.PassingOn;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a successor that wants this node's data directory, and forwards clients to it
 * (docs/adr/0024-taking-over.md).
 */
final class HandOver {
  /** Uses the logger of the node, which operators know. */
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  private static final int CONNECT_MS = 500;

  /** Longer than Kubernetes needs to route clients away from a terminating pod. */
  private static final long LAST_CALLERS_MS = 3000;

  private final NodeSystem system;
  private final Optional<Turns> turns;
  private final InetSocketAddress place;
  private final OpenConnections connections;
  private volatile boolean begun;
  private volatile boolean passesOn;

  /**
   * Creates the state before any handover.
   *
   * @param place the address that clients connect to
   * @param connections limits the forwarded connections
   */
  HandOver(
      NodeSystem system,
      NodeSettings.Storage storage,
      InetSocketAddress place,
      OpenConnections connections) {
    this.system = system;
    this.turns =
        storage.mode() == Mode.NONE ? Optional.empty() : Optional.of(NodeStorage.turns(storage));
    this.place = place;
    this.connections = connections;
  }

  /** Returns the address of a node that has requested the data directory. */
  Optional<Address> wantedBy() {
    try {
      return turns.isEmpty() ? Optional.empty() : turns.get().wantedBy();
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("cannot check for a handover request in the data directory: {}", e.toString());
      return Optional.empty();
    }
  }

  /** Restarts the timeouts of the node that has requested the data directory. */
  void postpone() {
    try {
      turns.orElseThrow().postpone();
    } catch (IOException e) {
      LOG.debug("cannot postpone the handover of the data directory: {}", e.toString());
    }
  }

  /** Returns whether no process owns or has requested the data directory. */
  boolean isDirectoryFree() {
    try {
      return turns.isPresent() && turns.get().isFree();
    } catch (IOException e) {
      LOG.debug("cannot check whether the data directory is locked: {}", e.toString());
      return false;
    }
  }

  boolean hasBegun() {
    return begun;
  }

  /** Returns whether clients that connect here are forwarded to the successor. */
  boolean passesOn() {
    return passesOn;
  }

  /**
   * Starts forwarding new connections to the successor. Open connections stay. The stage never
   * fails: if the successor is unreachable from here, clients must find it themselves.
   *
   * @param unbind releases this node's port
   */
  CompletionStage<Void> begin(Address successor, Supplier<? extends CompletionStage<?>> unbind) {
    begun = true;
    InetSocketAddress to = new InetSocketAddress(successor.host(), successor.port());
    CompletionStage<?> passing;
    try (Socket probe = new Socket()) {
      probe.connect(to, CONNECT_MS);
      passing = unbind
          .get()
          .thenCompose(unbound ->
              PassingOn.start(place, to, connections, system.system(), system.streams()));
    } catch (IOException e) {
      passing = unbind.get().thenCompose(unbound -> CompletableFuture.failedStage(e));
    }
    return passing.handle((started, failure) -> {
      passesOn = failure == null;
      if (failure != null) {
        LOG.warn(
            "cannot forward connections to the successor node at {}: {}",
            successor,
            failure.toString());
      }
      return null;
    });
  }

  /**
   * Forwards the port of an attached server to the same port of a successor in another container. A successor with an address of this machine needs
   * the port itself.
   */
  void forward(InetSocketAddress from, Address successor) {
    InetSocketAddress to = new InetSocketAddress(successor.host(), from.getPort());
    if (passesOn && from.getPort() != 0 && !from.getAddress().isLoopbackAddress() && isRemote(to)) {
      PassingOn.start(from, to, connections, system.system(), system.streams())
          .whenComplete((started, failure) -> {
            if (failure != null) {
              LOG.warn(
                  "cannot forward port {} to the successor node: {}",
                  from.getPort(),
                  failure.toString());
            }
          });
    }
  }

  private static boolean isRemote(InetSocketAddress address) {
    InetAddress host = address.getAddress();
    try {
      return host != null
          && !host.isLoopbackAddress()
          && !host.isAnyLocalAddress()
          && NetworkInterface.getByInetAddress(host) == null;
    } catch (IOException e) {
      LOG.warn("cannot list the addresses of this machine: {}", e.toString());
      return false;
    }
  }

  /**
   * Completes once clients have stopped connecting here. The load balancer needs a moment to learn
   * that this process is stopping.
   */
  CompletionStage<Void> lastCallers() {
    return passesOn && !isDirectoryFree()
        ? new CompletableFuture<Void>()
            .completeOnTimeout(null, LAST_CALLERS_MS, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedStage(null);
  }
}
