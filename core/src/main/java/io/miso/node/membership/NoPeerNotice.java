package io.miso.node.membership;

import io.miso.node.settings.NodeSettings.Discovery;
import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import java.time.Duration;
import java.util.List;
import org.slf4j.event.Level;

/**
 * The message that a node logs once if it finds no peer. It is a warning only if seeds are
 * configured, since any other node may be standalone on purpose.
 *
 * @param text includes advice for the discovery methods in use
 */
record NoPeerNotice(Level level, String text) {

  static NoPeerNotice of(Discovery discovery, Duration waited) {
    boolean config = discovery.methods().contains(DiscoveryMethod.CONFIG);
    boolean seeds = config && !discovery.seeds().isEmpty();
    return new NoPeerNotice(
        seeds ? Level.WARN : Level.INFO,
        "no peer found after " + waited.toSeconds() + " s; running standalone until one is found: "
            + advice(discovery, config, seeds));
  }

  /** Returns the configured Akka Discovery methods, other than seeds and mDNS. */
  private static List<String> lookups(Discovery discovery) {
    return discovery.methods().stream()
        .filter(m -> !m.equals(DiscoveryMethod.MDNS) && !m.equals(DiscoveryMethod.CONFIG))
        .map(DiscoveryMethod::name)
        .toList();
  }

  private static String advice(Discovery discovery, boolean config, boolean seeds) {
    List<String> lookups = lookups(discovery);
    if (!seeds && !lookups.isEmpty()) {
      return "check that " + String.join(", ", lookups) + " can resolve '"
          + discovery.service().name() + "' (MISO_DISCOVERY_SERVICE_NAME)";
    }
    String aboutSeeds = seeds
        ? "check MISO_SEEDS and that a node runs there"
        : "set MISO_SEEDS to the host:port of a running node"
            + (config ? "" : " and add config to MISO_OVERLAY_DISCOVERY_NODE_TYPE");
    return discovery.methods().contains(DiscoveryMethod.MDNS)
        ? aboutSeeds + ", or allow multicast on UDP port 5353 for mDNS"
        : aboutSeeds;
  }
}
