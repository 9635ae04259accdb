package io.miso.bench.comparison;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Nodes in this process, with real connections over loopback. */
public final class LocalNodes {
  private LocalNodes() {}

  /** One on a free port that finds no others but its seeds, unless these settings say otherwise. */
  public static MisoNode start(Map<String, ?> settings) {
    return MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(settings)
        .withFallback(
            ConfigFactory.parseString("miso { grpc.port = 0, discovery.methods = [config] }"))
        .withFallback(ConfigFactory.load())));
  }

  /** What this process has on its heap after a collection. */
  public static long heapBytes() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }

  /** Adds one to a cluster, which may be empty. */
  public static void join(List<MisoNode> cluster) {
    cluster.add(start(Map.of(
        "miso.discovery.seeds",
        cluster.stream().limit(1).map(seed -> seed.host() + ":" + seed.port()).toList())));
  }
}
