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
 * Akka Discovery's {@code kubernetes-api} method, with support for token rotation. Kubernetes
 * replaces a pod's token about every hour, but Akka's class reads the token and certificates only
 * once, so this class creates a new instance when the token changes. Akka instantiates it by its
 * configured name.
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

  /** Recognizes Akka's own class, which is loaded if the actor system lacks the node's settings. */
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

  /** Reads the token. The file is small and in memory, so this does not block noticeably. */
  private String read(String before) {
    try {
      return Files.readString(tokenPath);
    } catch (IOException e) {
      log.debug("cannot read the service account token {}: {}", tokenPath, e.toString());
      return before;
    }
  }
}
