package io.miso.sdk.contract;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Two nodes on loopback that know each other. They replicate only on {@code sync}: the replication and repair intervals are an hour, so what a test makes
 * concurrent is concurrent.
 */
final class TwoNodes {

  /** On a busy machine, a cold JVM misses the default deadlines of fetches, handshakes and heartbeats. */
  private static final Map<String, String> LONG_DEADLINES = Map.of(
      "miso.restore.near", "5 s",
      "miso.restore.timeout", "10 s",
      "miso.restore.first-round-timeout", "60 s",
      "miso.peers.handshake-timeout", "30 s",
      "miso.peers.acceptable-pause", "30 s");

  private final MisoNode here;
  private final MisoNode there;

  /** Each in an actor system of its own. */
  TwoNodes() {
    this(MisoNode::start);
  }

  TwoNodes(Function<NodeSettings, MisoNode> start) {
    here = start.apply(settings("here", List.of()));
    there = start.apply(settings("there", List.of("127.0.0.1:" + here.port())));
    // On a cold JVM, the handshake can outlast the timeout of a call.
    there.firstRound().toCompletableFuture().join();
  }

  MisoNode here() {
    return here;
  }

  MisoNode there() {
    return there;
  }

  void close() {
    there.close();
    here.close();
  }

  /** Stops the second node without a goodbye. */
  void crashThere() {
    there.system().terminate();
    there.system().getWhenTerminated().toCompletableFuture().join();
  }

  static MisoNode start(String name, List<String> seeds) {
    return MisoNode.start(settings(name, seeds));
  }

  static NodeSettings settings(String name, List<String> seeds) {
    Map<String, Object> settings = new HashMap<>(LONG_DEADLINES);
    settings.put("miso.node-name", name);
    settings.put("miso.grpc.port", 0);
    settings.put("miso.discovery.methods", List.of("config"));
    settings.put("miso.discovery.seeds", seeds);
    settings.put("miso.replication.interval", "1 h");
    settings.put("miso.replication.repair-interval", "1 h");
    return NodeSettings.from(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
  }
}
