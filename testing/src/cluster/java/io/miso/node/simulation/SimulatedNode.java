package io.miso.node.simulation;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.DatabaseHost;
import io.miso.node.LocalNode;
import io.miso.node.LocalOperations;
import io.miso.node.SimulatedActors;
import io.miso.node.engine.Databases;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.function.FunctionView;
import io.miso.node.function.OpenClients;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.PeerFinder;
import io.miso.node.operation.NodeOperations;
import io.miso.node.primary.Route;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One node of a {@link SimulatedCluster}. */
public final class SimulatedNode implements LocalNode {
  private final String name;
  private final Seed address;
  private final ActorTestKit kit;
  private final SimulatedActors actors;
  private final SimulatedCluster cluster;
  private final LocalOperations operations;
  private final NodeOperations forFunctions;
  private final NodeSettings settings;
  private final NodeClock clock;
  private @Nullable OpenClients clients;
  private volatile boolean isRunning = true;

  private SimulatedNode(
      String name,
      Seed address,
      ActorTestKit kit,
      SimulatedActors actors,
      SimulatedCluster cluster,
      NodeSettings settings,
      NodeClock clock) {
    this.name = name;
    this.address = address;
    this.kit = kit;
    this.actors = actors;
    this.operations = actors.localOperations();
    this.forFunctions = cluster.callers().of(name, operations);
    this.cluster = cluster;
    this.settings = settings;
    this.clock = clock;
  }

  static SimulatedNode start(SimulatedCluster cluster, int index, List<Seed> seeds) {
    String name = "node-" + index;
    Seed address = SimulatedCluster.addressOf(index);
    NodeId id = new NodeId(cluster.random().nextLong(), cluster.random().nextLong());
    NodeSettings settings = settings(name, cluster.overrides(index));
    ActorTestKit kit = ActorTestKit.create(name, systemConfig(cluster.id(), name));
    SimulatedActors actors = SimulatedActors.spawn(
        kit,
        id,
        cluster.disk(index),
        settings,
        cluster.clock(index),
        new Random(cluster.random().nextLong()),
        cluster.network().transportOf(address),
        List.of(new StaticFinder(seeds.isEmpty() ? settings.discovery().seeds() : seeds)),
        cluster::post);
    return new SimulatedNode(name, address, kit, actors, cluster, settings, cluster.clock(index));
  }

  /** Returns the node's operations. Waiting for a result does not advance virtual time. */
  public NodeOperations operations() {
    return operations;
  }

  /**
   * Returns the node's operations for blocking code. Waiting for a result advances virtual time.
   */
  @Override
  public NodeOperations forFunctions() {
    return forFunctions;
  }

  @Override
  public NodeSettings settings() {
    return settings;
  }

  @Override
  public String host() {
    return address.host();
  }

  @Override
  public synchronized OpenClients clients() {
    if (clients == null) {
      clients = new OpenClients(forFunctions);
      keepRenewing(clients);
    }
    return clients;
  }

  private void keepRenewing(OpenClients open) {
    if (isRunning) {
      open.renewLeases();
      var unused =
          clock.after(settings.functions().checkInterval().toMillis(), () -> keepRenewing(open));
    }
  }

  @Override
  public CompletionStage<Void> whenLoaded(String function) {
    return cluster
        .callers()
        .track("loading on " + name, actors.whenLoaded(function), Duration.ofMinutes(2));
  }

  @Override
  public Executor watchExecutor(Executor threads) {
    return cluster.watchers().track(threads);
  }

  /** Hands the node's roles and data to its peers, and notifies them, as its shutdown does. Its actors keep running. */
  public CompletionStage<?> leave() {
    return actors.leave(operations);
  }

  boolean isRunning() {
    return isRunning;
  }

  public String name() {
    return name;
  }

  /**
   * Returns the node id, 32 hex digits. It changes after a restart without a disk, and after the
   * node was removed from the cluster.
   */
  public String nodeId() {
    return id().hex();
  }

  @Override
  public long nowMs() {
    return clock.millis();
  }

  public Seed address() {
    return address;
  }

  /** Returns a stage that completes when the first round of peer discovery has finished. */
  public CompletionStage<Void> firstRound() {
    return actors.firstRound();
  }

  /** Returns this node's view of which nodes run or store each function. */
  public FunctionView functions() {
    return actors.functions();
  }

  /** Returns the number of the function's CRDTs of which this node has a replica. */
  public int copies(String function) {
    return actors.copies(function);
  }

  /** Sets whether the node behaves as if its heap limit were exceeded. */
  public void heapIsFull(boolean isFull) {
    actors.heap().see(new HeapUse(0, 0, 0, 0), isFull);
  }

  /** Simulates a disk that has space only for deletions. */
  public void diskIsNearlyFull() {
    actors.heap().functions().setDisk(Fullness.ALL, Fullness.NONE);
  }

  /** Makes this follower's replay of a function's next commits last until a future completes. */
  public void holdReplays(String function, CompletableFuture<?> until) {
    actors.holdReplays(function, until);
  }

  /** Makes exactly these functions exceed their disk quotas. */
  public void exceedQuotas(String... functions) {
    actors.heap().functions().setDisk(Fullness.NONE, Fullness.of(List.of(functions)));
  }

  /**
   * Keeps the node from taking a new id, as a shutdown does. A removed node retains its data, so there is nothing to export.
   */
  public CompletionStage<Void> export() {
    return actors.export();
  }

  /** Returns the id by which peers know this node. */
  public NodeId id() {
    return actors.id();
  }

  /** Returns the node's pub/sub messages and subscriber counts. */
  public Broadcasts broadcasts() {
    return actors.broadcasts();
  }

  /** Returns where this node has a function's commands executed. */
  public Route route(String function) {
    return actors.primaries().route(function);
  }

  /** Moves the node's primaries to peers, as its shutdown does. */
  public CompletionStage<?> movePrimaries(Duration timeout) {
    return actors.movePrimaries(timeout);
  }

  /** Leaves the delivery of triggers to peers, as its shutdown does. */
  public CompletionStage<?> moveTriggers() {
    return actors.moveTriggers();
  }

  /** Returns why the node's storage makes it not ready; empty if it does not. */
  public Optional<String> storageFailure() {
    return actors.storageFailure();
  }

  /** Makes the node replicate a function until the node stops, as its Redis port would. */
  public void pin(String function) {
    actors.pin(function);
  }

  /** Returns the node's Redis databases. Use them only within {@link SimulatedCluster#call}. */
  public Databases databases() {
    return actors.databases();
  }

  /** Returns the node for a Redis server. Use it only within {@link SimulatedCluster#call} and the timers of {@link #clock}. */
  public DatabaseHost databaseHost() {
    return actors.databaseHost();
  }

  /** Returns the machine's clock. Its timers run on the actors' thread. */
  public NodeClock clock() {
    return clock;
  }

  CompletionStage<Void> stopActors() {
    return actors.stop();
  }

  void crash() {
    actors.crash();
    stop();
  }

  void stop() {
    isRunning = false;
    operations.leave();
    kit.shutdownTestKit();
  }

  private static NodeSettings settings(String name, Config overrides) {
    return NodeSettings.from(overrides
        .withFallback(ConfigFactory.parseMap(Map.of("miso.node-name", name, "miso.grpc.port", 0)))
        .withFallback(ConfigFactory.load()));
  }

  private static Config systemConfig(String clusterId, String name) {
    return ConfigFactory.parseMap(Map.of(
            "akka.actor.default-dispatcher.executor",
            SimulationExecutorConfigurator.class.getName(),
            "akka.actor.default-dispatcher.simulation-id",
            clusterId,
            "akka.actor.default-dispatcher.simulation-part",
            name,
            "akka.actor.default-blocking-io-dispatcher.executor",
            SimulationExecutorConfigurator.class.getName(),
            "akka.actor.default-blocking-io-dispatcher.simulation-id",
            clusterId,
            "akka.actor.default-blocking-io-dispatcher.simulation-part",
            name,
            "akka.scheduler.implementation",
            SimulatedTime.Scheduler.class.getName(),
            "miso-simulation.id",
            clusterId,
            "akka.log-dead-letters",
            "off"))
        .withFallback(ConfigFactory.load());
  }

  private record StaticFinder(List<Seed> seeds) implements PeerFinder {
    @Override
    public String name() {
      return "static";
    }

    @Override
    public boolean configured() {
      return true;
    }

    @Override
    public CompletionStage<List<Candidate>> look() {
      return CompletableFuture.completedFuture(seeds.stream()
          .map(seed -> new Candidate(Optional.empty(), List.of(seed)))
          .toList());
    }
  }
}
