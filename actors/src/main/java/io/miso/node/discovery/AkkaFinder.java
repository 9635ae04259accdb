package io.miso.node.discovery;

import akka.actor.typed.ActorSystem;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import io.miso.node.membership.PeerFinder;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.settings.NodeSettings.Service;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Finds nodes with an Akka Discovery method, such as {@code akka-dns} or {@code kubernetes-api}.
 */
public final class AkkaFinder implements PeerFinder {
  private final DiscoveryMethod method;
  private final ServiceDiscovery discovery;
  private final Lookup lookup;
  private final Duration timeout;
  private final int portOfOthers;

  /**
   * Creates a finder for one method.
   *
   * @param ownPort the port assumed for a target without one, unless the settings specify another
   * @throws InvalidSettingsException if Akka cannot create the method
   */
  public AkkaFinder(
      ActorSystem<?> system, DiscoveryMethod method, NodeSettings.Discovery settings, int ownPort) {
    Service service = settings.service();
    this.method = method;
    this.discovery = load(system, method);
    this.lookup = lookupOf(service);
    this.timeout = service.timeout();
    this.portOfOthers = service.port() == 0 ? ownPort : service.port();
  }

  @Override
  public String name() {
    return method.name();
  }

  @Override
  public boolean configured() {
    return false;
  }

  @Override
  public CompletionStage<List<Candidate>> look() {
    return discovery
        .lookup(lookup, timeout)
        .thenApply(
            resolved -> resolved.getAddresses().stream().map(this::candidate).toList());
  }

  private Candidate candidate(ServiceDiscovery.ResolvedTarget target) {
    int port = target.getPort().map(found -> ((Number) found).intValue()).orElse(portOfOthers);
    // Prefers the address, because one host name may resolve to several nodes.
    String host = target.getAddress().map(InetAddress::getHostAddress).orElse(target.host());
    return new Candidate(Optional.empty(), List.of(new Seed(host, port)));
  }

  private static Lookup lookupOf(Service service) {
    Lookup named = Lookup.create(service.name());
    return service.portName().isEmpty()
        ? named
        : named.withPortName(service.portName()).withProtocol(service.protocol());
  }

  private static ServiceDiscovery load(ActorSystem<?> system, DiscoveryMethod method) {
    try {
      ServiceDiscovery discovery = Discovery.get(system).loadServiceDiscovery(method.name());
      return KubernetesDiscovery.isReplacementFor(discovery)
          ? new KubernetesDiscovery(system.classicSystem())
          : discovery;
    } catch (RuntimeException e) {
      throw new InvalidSettingsException(
          "discovery.methods (MISO_OVERLAY_DISCOVERY_NODE_TYPE): Akka Discovery cannot start '"
              + method.name() + "': " + e.getMessage(),
          e);
    }
  }
}
