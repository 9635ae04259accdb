package io.miso.app;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Nodes with a data directory in this process, which start faster than daemons. */
final class LocalNodes {
  private LocalNodes() {}

  /** Starts a node on a free port of the loopback interface. It finds no peers except its seeds. */
  static MisoNode start(Path data, MisoNode... seeds) {
    return start(data, Map.of(), seeds);
  }

  static MisoNode start(Path data, Map<String, ?> settings, MisoNode... seeds) {
    MisoNode node = MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(Map.of(
            "miso.grpc.host", "127.0.0.1",
            "miso.grpc.port", 0,
            "miso.discovery.methods", List.of("config"),
            "miso.discovery.seeds", Stream.of(seeds).map(LocalNodes::address).toList(),
            "miso.storage.directory", data.toString()))
        .withFallback(ConfigFactory.parseMap(settings))
        .withFallback(ConfigFactory.parseMap(LongDeadlines.SETTINGS))
        .withFallback(ConfigFactory.load())));
    node.firstRound().toCompletableFuture().join();
    return node;
  }

  static String address(MisoNode node) {
    return node.host() + ":" + node.port();
  }

  static Miso function(MisoNode node) {
    return EmbeddedMiso.of(node, "kept");
  }

  /** Copies a directory tree to a new path. */
  static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }
}
