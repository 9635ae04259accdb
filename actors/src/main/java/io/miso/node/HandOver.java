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

/** The node that takes over from this one: whether there is one, and the way of callers to it (docs/adr/0024-taking-over.md). */
final class HandOver {
  /** Operators know nodes. */
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  private static final int CONNECT_MS = 500;

  /** More than Kubernetes takes to lead callers elsewhere once a pod has to end. */
  private static final long LAST_CALLERS_MS = 3000;

  private final NodeSystem system;
  private final Optional<Turns> turns;
  private final InetSocketAddress place;
  private final OpenConnections connections;
  private volatile boolean begun;
  private volatile boolean passesOn;

  /**
   * Nobody takes over yet.
   *
   * @param place where callers come
   * @param connections bounds those that are passed on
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

  /** Where a node will serve that asks for the data. */
  Optional<Address> wantedBy() {
    try {
      return turns.isEmpty() ? Optional.empty() : turns.get().wantedBy();
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("cannot check for a handover request in the data directory: {}", e.toString());
      return Optional.empty();
    }
  }

  /** Whether nobody has the data, nor asks for it. */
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

  /** Whether callers who come here reach the other node. */
  boolean passesOn() {
    return passesOn;
  }

  /**
   * Connections that come from now on are for the other node; those that are open stay. Never fails: where the other one cannot be reached from
   * here, callers have to find it by themselves.
   *
   * @param unbind frees the place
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

  /** Completes when callers come here no more: who sends them needs a moment to learn that this process ends. */
  CompletionStage<Void> lastCallers() {
    return passesOn && !isDirectoryFree()
        ? new CompletableFuture<Void>()
            .completeOnTimeout(null, LAST_CALLERS_MS, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedStage(null);
  }
}
