package io.miso.bench.embedded;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.bench.comparison.LocalNodes;

/** Starts the actor systems of Akka Distributed Data, with the dispatcher of a MISO node. */
final class ClusterSystem {
  private ClusterSystem() {}

  /** @param port on the loopback interface; 0 for any */
  static ActorSystem start(int port, Config overrides) {
    Config cluster = ConfigFactory.parseString("""
        akka.actor.provider = cluster
        # Those of typed actors would need their cluster module.
        akka.library-extensions = []
        akka.actor.typed.library-extensions = []
        akka.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        akka.cluster.distributed-data.use-dispatcher = akka.actor.default-dispatcher
        """.formatted(port));
    return ActorSystem.create(
        "ddata", overrides.withFallback(cluster).withFallback(LocalNodes.ofSystem()));
  }
}
