package io.miso.node;

import com.typesafe.config.ConfigFactory;
import io.miso.node.identity.HybridClock;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;

/** Settings and peers that tests make up. */
public final class TestNodes {
  private TestNodes() {}

  /** The defaults with some keys of the section {@code miso} changed, one a line as in {@code a.b = c}. */
  public static NodeSettings settings(String changed) {
    return NodeSettings.from(ConfigFactory.parseString("miso {\n" + changed + "\n}")
        .withFallback(ConfigFactory.load())
        .resolve());
  }

  /** Stamps of a node that lives for the first time and follows clocks up to a minute ahead. */
  public static HybridClock stamps(NodeClock clock) {
    return new HybridClock(clock, Duration.ofMinutes(1), 0, HybridClock.HighWater.IN_MEMORY);
  }

  public static NodeId id(long number) {
    return new NodeId(0, number);
  }

  public static PeerIdentity peer(long number) {
    return new PeerIdentity(
        id(number), 1, "node-" + number, new Seed("10.0.0." + number, 5001), 100 << 20, false);
  }

  /** Returns the same settings with another {@code miso.engine.activate-after}. */
  public static NodeSettings activatingAfter(int operations, NodeSettings base) {
    return copy(
        base, base.nodeName(), new NodeSettings.Engine(base.engine().eventLoops(), operations));
  }

  public static NodeSettings named(String name, NodeSettings base) {
    return copy(base, name, base.engine());
  }

  private static NodeSettings copy(NodeSettings base, String name, NodeSettings.Engine engine) {
    return new NodeSettings(
        name,
        base.clusterName(),
        base.grpcHost(),
        base.grpcPort(),
        base.advertisedHost(),
        base.managementPort(),
        base.exportDirectory(),
        base.storage(),
        base.limits(),
        base.replication(),
        base.restore(),
        base.functions(),
        base.sessions(),
        base.defaultSyncTimeout(),
        base.discovery(),
        base.peers(),
        base.logFormat(),
        base.logLevel(),
        base.connections(),
        base.console(),
        base.security(),
        engine,
        base.direct(),
        base.redis(),
        base.site(),
        base.failover(),
        base.triggers());
  }
}
