package io.miso.node.discovery;

import akka.actor.ActorSystem;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import akka.discovery.kubernetes.KubernetesApiServiceDiscovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/**
 * The method {@code kubernetes-api} of Akka Discovery, with the token that is valid. Kubernetes replaces the token of a pod every hour or so, and
 * Akka's class reads it once, with the certificates: so a new one is made where the token has changed. Made by Akka, from its name in the settings.
 */
public final class KubernetesDiscovery extends ServiceDiscovery {
  private static final Logger log = LoggerFactory.getLogger(KubernetesDiscovery.class);

  private final ActorSystem system;
  private final Path tokenPath;
  private String token;
  private KubernetesApiServiceDiscovery current;

  public KubernetesDiscovery(ActorSystem system) {
    this.system = system;
    this.tokenPath = Path.of(
        system.settings().config().getString("akka.discovery.kubernetes-api.api-token-path"));
    this.token = read("");
    this.current = new KubernetesApiServiceDiscovery(system);
  }

  /** Named by its class where a system has other settings than those of a node. */
  static boolean isReplacementFor(ServiceDiscovery discovery) {
    return discovery
        .getClass()
        .getName()
        .equals("akka.discovery.kubernetes.KubernetesApiServiceDiscovery");
  }

  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
    return latest().lookup(lookup, timeout);
  }

  private synchronized KubernetesApiServiceDiscovery latest() {
    String now = read(token);
    if (!now.equals(token)) {
      token = now;
      current = new KubernetesApiServiceDiscovery(system);
    }
    return current;
  }

  /** A small file in memory, so that reading it holds up nobody. */
  private String read(String before) {
    try {
      return Files.readString(tokenPath);
    } catch (IOException e) {
      log.debug("cannot read the service account token {}: {}", tokenPath, e.toString());
      return before;
    }
  }
}
