package io.miso.app.daemon;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.security.OperatorToken;
import io.miso.node.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Private nodes for a {@link Rehearsal}. They have their own actor system, so they never occupy the real node's threads. They listen on free loopback
 * ports, know only each other, and require certificates and tokens if the real node has certificates.
 */
final class ScratchCluster implements AutoCloseable {
  /** The name of the actor system, and so the prefix of its threads' names. */
  static final String NAME = "miso-rehearsal";

  static final String FUNCTION = "rehearsal";

  /** A cold JVM on a slow or busy machine can exceed the clients' default timeouts. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The intervals are short, so that periodic work is rehearsed too. */
  private static final String SETTINGS = """
      akka.jvm-shutdown-hooks = off
      akka.stdout-loglevel = OFF
      miso {
        grpc.port = 0
        redis.port = 0
        security { peer-host = "127.0.0.1", peer-port = 0 }
        discovery.methods = [config]
        engine.event-loops = 1
        storage { memory = 8 MiB, interval = 10 ms }
        replication { interval = 2 ms, repair-interval = 2 s, tombstone-retention = 1 s }
        functions.check-interval = 1 s
      }
      """;

  private final NodeSettings real;
  private final Optional<Path> directory;
  private final Config config;
  private final ActorSystem<?> system;
  private final String clusterName = NAME + "-" + UUID.randomUUID();
  private final List<MisoNode> nodes = new ArrayList<>();

  /** @param directory empty to keep the data in memory */
  ScratchCluster(NodeSettings real, Optional<Path> directory) {
    this.real = real;
    this.directory = directory;
    // Leaves out the operator's file and system properties, which may name real peers and
    // directories.
    this.config = ConfigFactory.parseString(SETTINGS)
        .withFallback(ConfigFactory.parseResources("miso-system.conf"))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
    this.system = ActorSystem.create(Behaviors.empty(), NAME, config);
  }

  /** Starts a node that joins the others. After {@link #stopNodes}, it starts on the data of an earlier node. */
  MisoNode startNode() {
    String name = NAME + "-" + nodes.size();
    Map<String, Object> own = Map.ofEntries(
        Map.entry("node-name", name),
        Map.entry("cluster-name", clusterName),
        Map.entry("redis.function", FUNCTION),
        Map.entry("security.directory", real.security().directory().toString()),
        Map.entry("site.name", real.site().name()),
        Map.entry(
            "storage.directory",
            directory.map(path -> path.resolve(name).toString()).orElse("")),
        Map.entry(
            "discovery.seeds",
            nodes.stream().map(node -> node.host() + ":" + node.peerPort()).toList()));
    MisoNode node = MisoNode.start(
        NodeSettings.from(ConfigFactory.parseMap(own).atKey("miso").withFallback(config)), system);
    nodes.add(node);
    return node;
  }

  /** Returns the file with the token that a client of a scratch node needs, if it needs one. */
  static Optional<Path> tokenFile(MisoNode node) {
    return node.settings().security().isOn()
        ? Optional.of(node.settings().storage().directory().resolve(OperatorToken.FILE))
        : Optional.empty();
  }

  long dataHeapBytes() {
    return nodes.stream().mapToLong(MisoNode::dataHeapBytes).sum();
  }

  void stopNodes() {
    nodes.forEach(MisoNode::close);
    nodes.clear();
  }

  @Override
  public void close() {
    try {
      stopNodes();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
