package io.miso.bench.embedded;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.ddata.DistributedData;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWMap;
import akka.cluster.ddata.LWWMapKey;
import akka.cluster.ddata.Replicator;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.pattern.Patterns;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.OptionConverters;

/** A node of Akka Distributed Data with local reads and writes. Its manual advises against many top-level keys, so the users are spread over maps. */
final class DistributedProfiles implements Profiles {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<Key<LWWMap<String, String>>> MAPS = IntStream.range(0, 1_000)
      .mapToObj(index -> LWWMapKey.<String, String>create("users-" + index))
      .toList();

  /** The deltas of all maps travel in one message, which is dropped if it exceeds a frame. */
  private static final String FRAMES =
      "akka.remote.artery.advanced { maximum-frame-size = 16 MiB, buffer-pool-size = 8 }";

  private final ActorRef replicator;
  private final SelfUniqueAddress self;

  DistributedProfiles(int port, int seedPort) {
    ActorSystem system = ClusterSystem.start(port, ConfigFactory.parseString(FRAMES));
    this.replicator = DistributedData.get(system).replicator();
    this.self = DistributedData.get(system).selfUniqueAddress();
    Cluster.get(system).join(new Address("akka", system.name(), HOST, seedPort));
  }

  @Override
  public boolean hasPeer() {
    return ((Replicator.ReplicaCount) ask(Replicator.getReplicaCount())).n() > 1;
  }

  @Override
  public @Nullable String get(String user) {
    Key<LWWMap<String, String>> key = mapOf(user);
    return ask(new Replicator.Get<>(key, Replicator.readLocal()))
            instanceof Replicator.GetSuccess<?> found
        ? OptionConverters.toJava(found.get(key).get(user)).orElse(null)
        : null;
  }

  @Override
  public void put(String user, String profile) {
    Object reply = ask(new Replicator.Update<>(
        mapOf(user),
        LWWMap.<String, String>create(),
        Replicator.writeLocal(),
        map -> map.put(self, user, profile)));
    if (!(reply instanceof Replicator.UpdateSuccess)) {
      throw new IllegalStateException("the write of " + user + " failed: " + reply);
    }
  }

  private static Key<LWWMap<String, String>> mapOf(String user) {
    return MAPS.get(Math.floorMod(user.hashCode(), MAPS.size()));
  }

  private Object ask(Object request) {
    return Patterns.ask(replicator, request, TIMEOUT).toCompletableFuture().join();
  }
}
