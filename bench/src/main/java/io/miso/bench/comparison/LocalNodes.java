package io.miso.bench.comparison;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.sun.management.OperatingSystemMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Nodes in this process, with real connections over loopback. */
public final class LocalNodes {
  /** Made when it is first needed; ends with the process. */
  private static final class Shared {
    private static final ActorSystem<Object> SYSTEM =
        ActorSystem.create(Behaviors.empty(), "miso", ofSystem());
  }

  private LocalNodes() {}

  /** One on a free port that finds no others but its seeds, unless these settings say otherwise. */
  public static MisoNode start(Map<String, ?> settings) {
    return MisoNode.start(settings(settings));
  }

  private static NodeSettings settings(Map<String, ?> settings) {
    return NodeSettings.from(ConfigFactory.parseMap(settings)
        .withFallback(
            ConfigFactory.parseString("miso { grpc.port = 0, discovery.methods = [config] }"))
        .withFallback(ofSystem()));
  }

  /** Starts a node that looks for no others, in an actor system with the default settings. */
  public static MisoNode startAlone() {
    String settings =
        "miso { node-name = bench, grpc.host = 127.0.0.1, grpc.port = 0, discovery.methods = [] }";
    return MisoNode.start(
        NodeSettings.from(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
  }

  /** What a node gives an actor system of its own. */
  public static Config ofSystem() {
    return ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.parseResources("miso-system.conf"))
        .withFallback(ConfigFactory.load());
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

  /** The processor time of this process so far. */
  public static long processorNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }

  /** Adds one to a cluster, which may be empty. */
  public static void join(List<MisoNode> cluster) {
    join(cluster, Map.of());
  }

  /** As above, with some settings. */
  public static void join(List<MisoNode> cluster, Map<String, ?> settings) {
    cluster.add(start(withSeed(cluster, settings)));
  }

  /** As above, in an actor system that all these share: then they have as many threads as one, and do not take the cores from each other. */
  public static void joinInOneSystem(List<MisoNode> cluster, Map<String, ?> settings) {
    cluster.add(MisoNode.start(settings(withSeed(cluster, settings)), Shared.SYSTEM));
  }

  private static Map<String, ?> withSeed(List<MisoNode> cluster, Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put(
        "miso.discovery.seeds",
        cluster.stream().limit(1).map(seed -> seed.host() + ":" + seed.port()).toList());
    return all;
  }
}
