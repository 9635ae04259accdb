package io.miso.node;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.NodeGuardian;
import io.miso.node.engine.Databases;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.PeerFinder;
import io.miso.node.operation.NodeOperations;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.security.Guard;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import io.miso.node.storage.StoredNode;
import io.miso.node.trigger.Verdict;
import io.miso.node.trigger.Webhooks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** The production actors of one node in a TestKit system; what the simulated cluster needs of this package. */
public final class SimulatedActors {
  /** Fails every request of a trigger. */
  public static final Webhooks NO_RECEIVERS =
      (request, answered) -> answered.accept(Verdict.unavailable("the simulation has no receiver"));

  private final NodeAssembly node;
  private final CompletableFuture<Lives> started = new CompletableFuture<>();

  private SimulatedActors(NodeAssembly node) {
    this.node = node;
  }

  /**
   * Spawns a node; its actors start when the system's dispatcher runs.
   *
   * @param id of a node that has none on its disk
   */
  public static SimulatedActors spawn(
      ActorTestKit kit,
      NodeId id,
      MemoryDisk disk,
      NodeSettings settings,
      NodeClock clock,
      RandomGenerator random,
      PeerTransport transport,
      List<PeerFinder> finders) {
    return spawn(kit, id, disk, settings, clock, random, transport, finders, NO_RECEIVERS);
  }

  /** Like the method above, with the receivers of triggers. */
  public static SimulatedActors spawn(
      ActorTestKit kit,
      NodeId id,
      MemoryDisk disk,
      NodeSettings settings,
      NodeClock clock,
      RandomGenerator random,
      PeerTransport transport,
      List<PeerFinder> finders,
      Webhooks webhooks) {
    Optional<Storage> storage = storage(id, disk, settings.storage().mode(), clock.millis());
    SimulatedActors actors = new SimulatedActors(NodeAssembly.of(
        storage.map(Storage::node).orElseGet(() -> StoredNode.inMemory(id)),
        storage,
        settings,
        clock,
        random,
        transport,
        own -> finders,
        new LimitCounts()));
    actors.node.setAside().load();
    kit.spawn(NodeGuardian.create(actors.node, actors.started, null, webhooks), "node");
    return actors;
  }

  private static Optional<Storage> storage(
      NodeId id, MemoryDisk disk, NodeSettings.Storage.Mode mode, long nowMs) {
    try {
      return mode == Mode.NONE
          ? Optional.empty()
          : Optional.of(disk.open(mode == Mode.SYNC, id, nowMs));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What a function on this node can do. */
  public NodeOperations operations() {
    return localOperations();
  }

  public DatabaseHost databaseHost() {
    return new SimulatedDatabaseHost(started.join(), localOperations(), Guard.open());
  }

  public LocalOperations localOperations() {
    String address =
        node.transport().ownAddressTowards(new NodeSettings.Seed("peer", 1)).toString();
    return new LocalOperations(
        started.join(),
        new StatusReport(started.join(), address, SecurityStatus::getDefaultInstance));
  }

  /** Completes when the first discovery round is over. */
  public CompletionStage<Void> firstRound() {
    return node.firstRound().over();
  }

  /** Who runs what, as the node knows it. */
  public FunctionView functions() {
    return current().directory().view();
  }

  /** How many CRDTs of a function the node has a copy of. */
  public int copies(String function) {
    return current().crdts().ofFunction(function).size();
  }

  /** Stops the actors, which ends with a last commit. */
  public CompletionStage<Void> stop() {
    started.join().stop();
    return started.join().over();
  }

  /** Stops the writes to the disk, and ends the watches. */
  public void crash() {
    node.storage().ifPresent(Storage::close);
    node.crdts().endWatches();
  }

  /** The heap of the machine: whether it is full is what a test says. */
  public HeapRoom heap() {
    return node.heap();
  }

  /** Keeps a follower from applying a function's commits until a future completes. */
  public void holdReplays(String function, CompletableFuture<?> until) {
    Objects.requireNonNull(node.crdts().ordered().all().get(function))
        .enqueueReplay(until, () -> {});
  }

  /** The id that the node lives under now. */
  public NodeId id() {
    return current().id();
  }

  /** Keeps the node from taking a new id, as its shutdown does. */
  public CompletionStage<Void> export() {
    started.join().leave();
    return CompletableFuture.completedStage(null);
  }

  /** Returns the node's databases. Use them only while no actor runs. */
  public Databases databases() {
    return started.join().objects().databases();
  }

  /** Makes the node replicate a function until the node stops. */
  public void pin(String function) {
    current().uses().pin(function);
  }

  public Broadcasts broadcasts() {
    return current().replication().table().broadcasts();
  }

  public Primaries primaries() {
    return current().primaries();
  }

  public Optional<String> storageFailure() {
    return HealthMonitor.storageFailure(current());
  }

  private NodeAssembly current() {
    return started.join().current().node();
  }

  /** Moves the node's primaries to peers, as its shutdown does. */
  public CompletionStage<?> movePrimaries(Duration timeout) {
    CompletableFuture<Done> moved = new CompletableFuture<>();
    started
        .join()
        .peers()
        .tell(peers -> peers.primary().leave(timeout, () -> moved.complete(Done.getInstance())));
    return moved;
  }

  /** Leaves the delivery of triggers to peers, as its shutdown does. */
  public CompletionStage<?> moveTriggers() {
    return started.join().triggers().leave();
  }

  /** See {@link LocalNode#whenLoaded}. */
  public CompletionStage<Void> whenLoaded(String function) {
    return InitialLoad.await(started.join(), function);
  }

  /** Runs the steps of an orderly shutdown that involve peers. The operations are refused afterwards. */
  public CompletionStage<?> leave(LocalOperations operations) {
    Farewell farewell = new Farewell(started.join(), operations);
    return new StopGuard(started.join())
        .whenStoppable()
        .thenCompose(stoppable -> farewell.begin())
        .thenCompose(begun -> farewell.finish());
  }

  /** Says goodbye to every peer. */
  public CompletionStage<?> leave() {
    CompletableFuture<akka.Done> left = new CompletableFuture<>();
    started
        .join()
        .current()
        .nodes()
        .tell(nodes -> nodes.leave(() -> left.complete(Done.getInstance())));
    return left;
  }
}
