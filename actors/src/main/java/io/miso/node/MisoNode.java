package io.miso.node;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.settings.ServerSettings;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.NodeSystem;
import io.miso.node.endpoint.CallObserver;
import io.miso.node.endpoint.NodeServices;
import io.miso.node.engine.Databases;
import io.miso.node.function.OpenClients;
import io.miso.node.identity.NodeClock;
import io.miso.node.inspection.Inspection;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.security.Guard;
import io.miso.node.security.NotAllowedException;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import io.miso.node.state.Inventory;
import io.miso.node.storage.Storage;
import io.miso.node.transport.Descriptors;
import io.miso.node.transport.Listening;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running MISO node, in a daemon or embedded in a function. If the settings name a data
 * directory, the node stores its id and its CRDTs there. Otherwise it keeps them only in memory and
 * gets a new id at every start. This class is thread-safe.
 */
public final class MisoNode implements AutoCloseable, DatabaseHost, LocalNode {
  private static final Logger log = LoggerFactory.getLogger(MisoNode.class);

  /** Time for the server to send queued responses, which it drops when it closes a connection. */
  private static final Duration LAST_ANSWERS = Duration.ofMillis(200);

  /**
   * Short, because clients wait for their calls in flight here before they can continue elsewhere.
   */
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration UNBIND_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final NodeSystem system;
  private final Lives lives;
  private final CompletionStage<Void> firstRound;
  private final LocalOperations operations;
  private final NodeOperations embedded;
  private final NodeServices services;
  private final Listening listening;
  private final String host;
  private final Guard guard;
  private final HandOver handOver;
  private final Descriptors descriptors;
  private final AttachedServers attached;
  private final Farewell farewell;
  private final StopGuard stopGuard;
  private final HandOverCheckpoint checkpoint;
  private final HealthMonitor health;
  private final OpenClients clients;
  private final ShutdownHook hook;
  private final AtomicBoolean leaving = new AtomicBoolean();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Done> left = new CompletableFuture<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();

  MisoNode(
      NodeSystem system,
      Lives lives,
      LocalOperations operations,
      NodeServices services,
      Listening listening,
      String host,
      Guard guard,
      HandOver handOver,
      Descriptors descriptors) {
    this.system = system;
    this.lives = lives;
    this.firstRound = lives.node().firstRound().ready();
    this.operations = operations;
    this.embedded = new EmbeddedOperations(operations, new Callbacks(NodeClock.system()));
    this.services = services;
    this.listening = listening;
    this.host = host;
    this.guard = guard;
    this.handOver = handOver;
    this.descriptors = descriptors;
    this.attached = operations.attached();
    this.farewell = new Farewell(lives, operations);
    this.stopGuard = new StopGuard(lives);
    this.checkpoint = new HandOverCheckpoint(lives);
    this.health = new HealthMonitor(system, lives);
    this.clients = new OpenClients(embedded);
    this.hook = new ShutdownHook(this::close, stopped);
    firstRound.thenRun(this::publishHealth);
    health.repeat(this::checkHealth);
    system.every(lives.settings().functions().checkInterval(), clients::renewLeases);
    system.after(InliningLimits.DELAY, InliningLimits::apply);
    if (system.isOwn()) {
      hook.install();
      system.every(ShutdownHook.INTERVAL, hook::noteThreads);
    }
    system.leavesWithHost(this::leave, this::stop);
    lives.over().thenRun(this::actorsStopped);
  }

  /**
   * Starts a node in its own actor system and blocks until the node is listening. The node {@linkplain #close closes} when the JVM shuts down.
   *
   * @throws NodeStartException if the node cannot start, for example because its port is in use
   */
  public static MisoNode start(NodeSettings settings) {
    return start(settings, system -> {});
  }

  /**
   * Like {@link #start(NodeSettings)}, with a hook that runs during startup.
   *
   * @param early receives the actor system before the node listens, for services that must respond
   *     during startup. If it throws, the start fails.
   */
  public static MisoNode start(NodeSettings settings, Consumer<ActorSystem<?>> early) {
    return start(settings, (system, server) -> early.accept(system));
  }

  /**
   * Like {@link #start(NodeSettings, Consumer)}, with HTTP server settings for the hook.
   *
   * @param early also receives the settings for an additional HTTP server, such as one for health
   *     probes. They limit the server's connections, and the node's status counts the rejected
   *     ones.
   */
  public static MisoNode start(
      NodeSettings settings, BiConsumer<ActorSystem<?>, ServerSettings> early) {
    return start(settings, early, () -> {});
  }

  /**
   * Like {@link #start(NodeSettings, BiConsumer)}, with a hook for a stalled handover.
   *
   * @param withheld runs if this node is taking over a data directory
   *     ({@code miso.storage.take-over}) and the current owner does not hand it over, which nodes
   *     of release 0.1 never do. This node then waits for the owner to be stopped.
   */
  public static MisoNode start(
      NodeSettings settings, BiConsumer<ActorSystem<?>, ServerSettings> early, Runnable withheld) {
    return NodeLauncher.start(settings, NodeSystem::own, early, withheld);
  }

  /**
   * Starts a node in an existing typed or classic actor system and blocks until the node is
   * listening. Startup needs a thread of the system other than the caller's. The system requires no
   * extra configuration, and the node does not change it. One system can host several nodes.
   *
   * <p>Closing the node leaves the system running. Shutting down the system also shuts down the
   * node, in the {@code service-stop} phase of {@link akka.actor.CoordinatedShutdown}.
   *
   * @throws NodeStartException if the node cannot start, for example because its port is in use
   */
  public static MisoNode start(NodeSettings settings, ClassicActorSystemProvider host) {
    return NodeLauncher.start(
        settings, () -> NodeSystem.in(host), (system, server) -> {}, () -> {});
  }

  /**
   * Returns true if the heap limit is exceeded. The node then rejects writes that need more memory;
   * reads and removals continue.
   */
  @Override
  public boolean isFull() {
    return lives.heap().isFull();
  }

  /** Returns an estimate of the heap that this process uses, without garbage. */
  @Override
  public long liveHeapBytes() {
    return lives.heap().liveBytes();
  }

  /** Returns an estimate of the heap that the CRDTs in memory take. */
  @Override
  public long dataHeapBytes() {
    return lives.heap().replicaBytes();
  }

  /** Returns the budget for the memory that clients hold. It is internal, and serves the Redis port. */
  @Override
  public ClientMemory clientMemory() {
    return lives.heap().clients();
  }

  /** Returns why the node needs a restart, such as a stuck event loop; empty if it needs none. */
  public Optional<String> livenessFailure() {
    return lives.over().toCompletableFuture().isDone()
        ? Optional.empty()
        : health.livenessFailure();
  }

  /** Returns why clients that connect here are not served; empty if this node or its successor serves them. */
  public Optional<String> readinessFailure() {
    if (handOver.hasBegun()) {
      return leadsToANode()
          ? Optional.empty()
          : Optional.of("the node has handed over, and cannot reach its successor");
    }
    if (leaving.get() || stopping.get()) {
      return Optional.of("the node is shutting down");
    }
    return firstRound.toCompletableFuture().isDone()
        ? health.readinessFailure()
        : Optional.of("the first round of peer discovery has not finished");
  }

  private void publishHealth() {
    synchronized (health) {
      services.setServing(readinessFailure().isEmpty());
    }
  }

  void checkHealth() {
    health.check();
    publishHealth();
  }

  /** Returns the operations that the node offers to local functions. */
  @Override
  public NodeOperations operations() {
    return embedded;
  }

  @Override
  public NodeOperations forFunctions() {
    return embedded;
  }

  @Override
  public OpenClients clients() {
    return clients;
  }

  @Override
  public Duration extendAfterSlowStart(Duration timeout) {
    return lives.node().firstRound().pace().extend(timeout);
  }

  @Override
  public CompletionStage<Void> whenLoaded(String function) {
    // Asynchronous, because the application's callbacks must not run on the timer's thread.
    return InitialLoad.await(lives, function).whenCompleteAsync((loaded, failure) -> {});
  }

  /** Keeps the node running when the JVM shuts down, for an application that calls {@link #close} from a shutdown hook of its own. */
  public void removeShutdownHook() {
    hook.remove();
  }

  /**
   * Returns synchronous access to the node's databases, for a server on their event loop.
   */
  @Override
  public Databases databases() {
    return lives.objects().databases();
  }

  /** Returns the authentication and authorization of clients, for a server on the databases. */
  @Override
  public Guard guard() {
    return guard;
  }

  /** Attaches a server, which is drained before the node replicates its last changes or hands over its data. */
  public void attach(AttachedServer server) {
    attached.add(server);
    if (leaving.get() || stopping.get()) {
      var unused = server.stop();
    }
  }

  /** Returns true if another connection would take a file descriptor that the node needs. */
  @Override
  public boolean isShortOfDescriptors() {
    return descriptors.areShort();
  }

  /** Returns the rules for the names of functions and CRDTs. */
  @Override
  public Names names() {
    return new Names(settings().limits().nameBytes(), lives.node().limits());
  }

  /** Makes this node replicate a function until the node stops, without a lease. */
  @Override
  public void pin(String function) {
    lives.node().uses().pin(function);
  }

  /** Returns where each function is served. It is internal, and serves the Redis port. The instance changes with the {@linkplain #nodeId node id}. */
  @Override
  public Primaries primaries() {
    return lives.node().primaries();
  }

  @Override
  public @Nullable ReplyGate nearGate(String function) {
    return lives.current().router().nearGate(function);
  }

  /** Returns true if a function runs on this node or has data here. It is internal, and serves the Redis port. */
  @Override
  public boolean hasFunction(String function) {
    return lives.node().uses().isKnown(function) || lives.table().has(function);
  }

  /** Returns the stored values of {@code CONFIG SET}. It is internal, and serves the Redis port. */
  @Override
  public List<FunctionState> redisParameters() {
    return lives.node().storage().map(Storage::redisParameters).orElse(List.of());
  }

  /** Replaces a function's entry in {@link #redisParameters}, if the node has storage. */
  @Override
  public void storeRedisParameters(FunctionState parameters) {
    lives.node().storage().ifPresent(disk -> disk.storeRedisParameters(parameters));
  }

  /** Returns the exchange of pub/sub messages with peers. */
  @Override
  public Broadcasts broadcasts() {
    return lives.node().replication().table().broadcasts();
  }

  /**
   * Like {@link NodeOperations#deliver}, for all writes that this node has made to some objects of one function. Unlike {@link NodeOperations#sync},
   * it does not visit their CRDTs if the peers have caught up.
   */
  @Override
  public CompletionStage<SyncResult> deliverWrites(
      List<ObjectKey> objects, int nodes, Duration timeout) {
    return operations.deliverWrites(objects, nodes, timeout);
  }

  /** Waits until some nodes of the parent site have what this node has of some objects of one function. Fails with {@link NotAllowedException} if there is no parent. */
  @Override
  public CompletionStage<SyncResult> deliverToParent(
      List<ObjectKey> objects, int nodes, Duration timeout) {
    return operations.deliverToParent(objects, nodes, timeout);
  }

  /** Returns a read-only view of the node's contents, for monitoring. */
  public Inventory inventory() {
    return new Inventory(lives::table, lives.clock());
  }

  /** Returns the node's contents in a form for display to operators. */
  public Inspection inspection() {
    return new Inspection(inventory());
  }

  /**
   * Returns the node id, 32 hex digits. The id changes if the node is removed from the cluster,
   * because it was offline for too long or another node took its address. It also changes on a copy of a running node.
   */
  @Override
  public String nodeId() {
    return lives.id().hex();
  }

  @Override
  public NodeSettings settings() {
    return lives.settings();
  }

  /** Returns the address advertised to peers if one is configured, otherwise the bound address. */
  @Override
  public String host() {
    return host;
  }

  /** Returns the port that the node listens on. */
  public int port() {
    return listening.address().getPort();
  }

  /**
   * Checks whether a client may read node-wide information.
   *
   * @param authorization the {@code Authorization} header of the HTTP request; empty if there is
   *     none
   * @return the reason why access is denied; empty if access is allowed
   */
  public Optional<String> refusalOfOperator(String authorization) {
    return guard.refusalOfOperator(guard.caller(authorization));
  }

  /**
   * Returns the port that peers connect to. It differs from {@link #port} if nodes use
   * certificates.
   */
  public int peerPort() {
    return listening.peerPort();
  }

  /** Returns the actor system that hosts the node. */
  public ActorSystem<?> system() {
    return system.system();
  }

  /** Sets or removes (null) the observer of operations, for {@link NodeMetrics}. */
  void observe(ObservedOperations.@Nullable Observer observer) {
    operations.observe(observer);
  }

  /** Sets or removes (null) the observer of peer events, for {@link NodeMetrics}. */
  void observe(PeerEvents.@Nullable Observer observer) {
    lives.events().tell(observer);
  }

  /** Sets or removes (null) the observer of gRPC calls, for {@link NodeTracing}. */
  void observe(@Nullable CallObserver observer) {
    services.tell(observer);
  }

  /** Sets or removes (null) the observer of replication batches, for {@link NodeTracing}. */
  void observe(PeerEvents.@Nullable BatchObserver observer) {
    lives.events().tellOfBatches(observer);
  }

  /** Runs a task periodically until the node stops, for {@link NodeMetrics}. */
  Cancellable everyWhileItRuns(Duration interval, Runnable task) {
    return system.untilCancelled(interval, task);
  }

  /**
   * Runs a task before {@link #whenStopped} completes, or immediately if the node has stopped. For
   * {@link NodeMetrics} and {@link NodeTracing}.
   */
  void atItsEnd(Runnable task) {
    var unused = ended.thenRun(task);
  }

  /**
   * Returns the node's current figures, for {@link NodeMetrics}. Fails once the node is leaving.
   */
  CompletionStage<Figures> figures() {
    NodeAssembly present = lives.node();
    return operations
        .status()
        // Scans every CRDT and the disk, which must not run on the responding actor.
        .thenApplyAsync(status -> Figures.of(
            status,
            present.crdts(),
            services.sessions(),
            present.storage().map(Storage::commits).orElse(Storage.Commits.NONE)));
  }

  /**
   * Returns a stage that completes when the node has discovered its peers. Until then,
   * the first operations wait. The stage completes immediately if the node took over from
   * another node. It always completes within a bounded time and never fails.
   */
  public CompletionStage<Void> firstRound() {
    return firstRound;
  }

  /**
   * Returns a stage that completes when the node has fully stopped, whether through {@link #close},
   * the shutdown of its actor system, or a failure. A failure is logged.
   */
  public CompletionStage<Done> whenStopped() {
    return stopped.minimalCompletionStage();
  }

  /**
   * Shuts the node down cleanly: it moves its primaries, hands its data to running peers, rejects further operations, notifies the
   * peers and stops. Blocks for at most about thirty seconds, or a minute with triggers. A node without storage waits up to two minutes more while a peer
   * receives the only copy of its data, and logs the functions that no peer has taken. The primary or standby of a function with failover
   * first waits up to an hour for a peer that is catching up to replace it. If the thread is
   * interrupted, the shutdown continues in the background. This method is idempotent.
   */
  @Override
  public void close() {
    if (stopped.isDone()) {
      // After a failure, each step of leaving would wait for its timeout.
      return;
    }
    try {
      stopGuard
          .whenStoppable()
          .thenCompose(stoppable -> leave())
          .thenCompose(done -> stop())
          .toCompletableFuture()
          .get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the node did not shut down cleanly", e);
    }
  }

  /**
   * Returns the address of a node that is waiting to take over this node's data directory
   * ({@code miso.storage.take-over}); empty if there is none. While a handover would interrupt a
   * function with failover, or leave a long journal to replay, the result is empty too, and that node is asked to keep waiting.
   */
  public Optional<Address> wantedBy() {
    Optional<Address> successor = handOver.wantedBy();
    if (successor.isEmpty() || stopGuard.mustStay()) {
      checkpoint.reset();
    } else if (checkpoint.advance()) {
      return successor;
    }
    successor.ifPresent(waiting -> handOver.postpone());
    return Optional.empty();
  }

  /**
   * Hands the data directory over to a waiting node. This node completes the operations in flight,
   * commits everything to disk and stops serving. Blocks for a second or two, after it has moved its primaries and triggers to peers. Until
   * {@link #close}, this node forwards connections to the successor and stands by; see
   * {@link #isDirectoryFree}.
   */
  public void handOverTo(Address successor) {
    if (leaving.compareAndSet(false, true)) {
      try {
        leaveTo(successor);
      } finally {
        // A concurrent close waits for this.
        left.complete(Done.getInstance());
      }
    }
  }

  private void leaveTo(Address successor) {
    farewell.rolesMoved().toCompletableFuture().join();
    boolean mayRelay = farewell.knowsPrimaries();
    CompletionStage<?> detached = attached.shutDown(mayRelay);
    if (mayRelay) {
      // The replies arrive on the peer streams, which the next step closes.
      detached.toCompletableFuture().join();
    }
    handOver
        .begin(successor, listening::unbind)
        .thenCompose(begun -> moveSessionsOut(mayRelay))
        .thenCompose(moved -> {
          var unused = farewell.said();
          return farewell.within(
              "closing connections",
              MOVE_TIMEOUT.plus(MOVE_TIMEOUT),
              listening.terminate(MOVE_TIMEOUT));
        })
        .thenCompose(done -> detached)
        .thenCompose(done -> {
          attached.addresses().forEach(address -> handOver.forward(address, successor));
          operations.leave();
          lives.stop();
          return farewell.within("stopping", STOP_TIMEOUT, lives.over());
        })
        .toCompletableFuture()
        .join();
  }

  /** Completes once the peer streams may close, which carry the answers to relayed calls. */
  private CompletionStage<Done> moveSessionsOut(boolean mayRelay) {
    CompletionStage<Void> moved = services.moveOut();
    if (!mayRelay) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    return farewell
        .within("finishing client requests", MOVE_TIMEOUT, moved)
        .thenCompose(done -> farewell.within(
            "finishing relayed calls", MOVE_TIMEOUT, operations.batches().settled()));
  }

  /**
   * Returns true if the successor has stopped and no other node has claimed the data directory. The
   * caller must then start a new node on it.
   */
  public boolean isDirectoryFree() {
    return handOver.isDirectoryFree();
  }

  /** Returns true if clients that connect here are served, by this node or by its successor. */
  public boolean leadsToANode() {
    return !handOver.hasBegun() || handOver.passesOn();
  }

  /**
   * Leaves the cluster. Sessions get their outstanding responses before anything is refused. Their
   * clients then wait for the next node at this address, and no call fails if it starts soon.
   */
  private CompletionStage<Done> leave() {
    if (leaving.compareAndSet(false, true)) {
      var unused = farewell.begin().thenRun(this::stopServing);
    }
    return left;
  }

  private void stopServing() {
    boolean isUsed = services.sessions() > 0;
    services.leave();
    CompletionStage<?> detached = attached.shutDown(farewell.knowsPrimaries());
    farewell
        .within(
            "finishing client requests",
            MOVE_TIMEOUT,
            listening
                .unbind()
                .thenCompose(unbound -> services.moveOut())
                .thenCompose(moved -> isUsed
                    ? Farewell.after(LAST_ANSWERS)
                    : CompletableFuture.completedStage(Done.getInstance())))
        .thenCompose(moved -> detached)
        .thenCompose(moved -> farewell.finish())
        .thenRun(() -> left.complete(Done.getInstance()));
  }

  private CompletionStage<Done> stop() {
    if (stopping.compareAndSet(false, true)) {
      CompletionStage<?> closed = handOver.hasBegun()
          ? handOver.lastCallers()
          : farewell.within(
              "closing connections",
              UNBIND_TIMEOUT.plusSeconds(1),
              listening.terminate(UNBIND_TIMEOUT));
      closed
          .thenCompose(done -> {
            lives.stop();
            return farewell.within(
                "stopping",
                STOP_TIMEOUT,
                lives
                    .over()
                    .thenCombine(listening.drain(), (over, drained) -> Done.getInstance())
                    .thenCompose(over -> system.end()));
          })
          .thenRun(() -> {
            operations.batches().stopped();
            end();
          });
    }
    return stopped;
  }

  private void end() {
    if (!hook.isRunning()) {
      lives.table().endWatches();
    }
    hook.remove();
    ended.complete(Done.getInstance());
    stopped.complete(Done.getInstance());
  }

  /**
   * Stops the rest of the node if its actors stopped unexpectedly. If the whole actor system is
   * terminating, nothing else is left to stop.
   */
  private void actorsStopped() {
    if (stopping.get() || handOver.hasBegun()) {
      return;
    }
    services.leave();
    operations.leave();
    var unused = attached.stop();
    if (system.isEnding()) {
      stopping.set(true);
      end();
    } else {
      log.error(
          "the node at {}:{} is stopping after a failure; see the errors above", host, port());
      stop();
    }
  }
}
