package io.miso.node;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.settings.ServerSettings;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.NodeSystem;
import io.miso.node.endpoint.CallObserver;
import io.miso.node.endpoint.NodeServices;
import io.miso.node.inspection.Inspection;
import io.miso.node.operation.NodeOperations;
import io.miso.node.outbox.PeerTraffic.PeerEvents;
import io.miso.node.security.Guard;
import io.miso.node.settings.NodeSettings;
import io.miso.node.state.Inventory;
import io.miso.node.storage.Storage;
import io.miso.node.transport.Listening;
import io.miso.surroundings.Address;
import java.time.Duration;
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
 * A running MISO node: the daemon's, or one embedded in a function. Its id and its states are on disk where the settings name a directory for them;
 * otherwise they are in memory alone, and the id is new at each start. Thread-safe.
 */
public final class MisoNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MisoNode.class);

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /** For answers to leave that the server took: it ends connections without them. */
  private static final Duration LAST_ANSWERS = Duration.ofMillis(200);

  /** Callers wait for what is under way here before they are answered elsewhere. */
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration UNBIND_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final NodeSystem system;
  private final Lives lives;
  private final CompletionStage<Void> firstRound;
  private final LocalOperations operations;
  private final NodeServices services;
  private final Listening listening;
  private final String host;
  private final Guard guard;
  private final HandOver handOver;
  private final Farewell farewell;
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
      HandOver handOver) {
    this.system = system;
    this.lives = lives;
    this.firstRound = lives.node().firstRound().ready();
    this.operations = operations;
    this.services = services;
    this.listening = listening;
    this.host = host;
    this.guard = guard;
    this.handOver = handOver;
    this.farewell = new Farewell(lives, operations);
    system.leavesWithHost(this::leave, this::stop);
    lives.over().thenRun(this::actorsStopped);
  }

  /**
   * Starts a node with an actor system of its own and blocks until it listens.
   *
   * @throws NodeStartException with a line for whoever started it, for example when the port is taken
   */
  public static MisoNode start(NodeSettings settings) {
    return start(settings, system -> {});
  }

  /**
   * As {@link #start(NodeSettings)}.
   *
   * @param early is given the actor system before the node listens, for what has to answer while it starts; what it throws ends
   *     the start
   */
  public static MisoNode start(NodeSettings settings, Consumer<ActorSystem<?>> early) {
    return start(settings, (system, server) -> early.accept(system));
  }

  /**
   * As {@link #start(NodeSettings, Consumer)}.
   *
   * @param early is also given settings for an HTTP server beside gRPC, for probes: they bound its connections, and the node's status
   *     counts what that refuses
   */
  public static MisoNode start(
      NodeSettings settings, BiConsumer<ActorSystem<?>, ServerSettings> early) {
    return start(settings, early, () -> {});
  }

  /**
   * As {@link #start(NodeSettings, BiConsumer)}.
   *
   * @param withheld is run where the node takes over data ({@code miso.storage.take-over}) and whoever has them does not hand them over, as
   *     nodes of release 0.1 never do: it waits until somebody stops that one
   */
  public static MisoNode start(
      NodeSettings settings, BiConsumer<ActorSystem<?>, ServerSettings> early, Runnable withheld) {
    return NodeLauncher.start(settings, NodeSystem.own(), early, withheld);
  }

  /**
   * Starts a node inside an actor system, typed or classic, and blocks until it listens, which takes another thread of the system than that of
   * the caller. The system needs no settings for it and keeps its own. Closing the node leaves the system as it was; the node leaves by itself when the system is shut down, in the phase {@code service-stop}
   * of {@link akka.actor.CoordinatedShutdown}. Several nodes may live in one system.
   *
   * @throws NodeStartException with a line for whoever started it, for example when the port is taken
   */
  public static MisoNode start(NodeSettings settings, ClassicActorSystemProvider host) {
    return NodeLauncher.start(settings, NodeSystem.in(host), (system, server) -> {}, () -> {});
  }

  /** Whether its heap is full, so that it refuses what would make it grow. Reads and removals go on. */
  public boolean isFull() {
    return lives.heap().isFull();
  }

  /** What the node does for its local functions. */
  public NodeOperations operations() {
    return operations;
  }

  /** What the node holds, for those who look on. */
  public Inventory inventory() {
    return new Inventory(lives::table, lives.clock());
  }

  /** The same for people. */
  public Inspection inspection() {
    return new Inspection(inventory());
  }

  /** 32 hex digits. Another one after the other nodes forgot this one, because it was away for long or another node took its address. */
  public String nodeId() {
    return lives.id().hex();
  }

  public NodeSettings settings() {
    return lives.settings();
  }

  /** The address it can be reached at: the one configured for peers, else the bound one. */
  public String host() {
    return host;
  }

  /** The port it listens on. */
  public int port() {
    return listening.address().getPort();
  }

  /**
   * Why somebody is not shown what concerns the node as a whole; empty where it is.
   *
   * @param authorization header of that name in an HTTP request; empty where there is none
   */
  public Optional<String> refusalOfOperator(String authorization) {
    return guard.refusalOfOperator(guard.caller(authorization));
  }

  /** The port at which other nodes reach it: another one than {@link #port} where nodes have certificates. */
  public int peerPort() {
    return listening.peerPort();
  }

  /** The actor system that it lives in. */
  public ActorSystem<?> system() {
    return system.system();
  }

  /** For {@link NodeMetrics}: has it told of operations; null ends that. */
  void observe(ObservedOperations.@Nullable Observer observer) {
    operations.observe(observer);
  }

  /** For {@link NodeMetrics}: has it told of what peers do; null ends that. */
  void observe(PeerEvents.@Nullable Observer observer) {
    lives.events().tell(observer);
  }

  /** For {@link NodeTracing}: has it told of gRPC calls; null ends that. */
  void observe(@Nullable CallObserver observer) {
    services.tell(observer);
  }

  /** For {@link NodeTracing}: has it told of batches; null ends that. */
  void observe(PeerEvents.@Nullable BatchObserver observer) {
    lives.events().tellOfBatches(observer);
  }

  /** For {@link NodeMetrics}: has something done again and again until the node leaves. */
  Cancellable everyWhileItRuns(Duration interval, Runnable task) {
    return system.untilCancelled(interval, task);
  }

  /** For {@link NodeMetrics} and {@link NodeTracing}: done before anybody hears that the node has stopped, at once where it has. */
  void atItsEnd(Runnable task) {
    var unused = ended.thenRun(task);
  }

  /** For {@link NodeMetrics}: what the node is and holds now. Fails once it leaves. */
  CompletionStage<Figures> figures() {
    NodeAssembly present = lives.node();
    return operations
        .status()
        // Looks at every CRDT and at the disk, which is nothing for the actor that answers.
        .thenApplyAsync(status -> Figures.of(
            status,
            present.crdts(),
            services.sessions(),
            present.storage().map(Storage::commits).orElse(Storage.Commits.NONE)));
  }

  /** Completes when the first discovery round after the start is over: from then on first operations do not wait for it. At once where the node took over from another one. Bounded, never fails. */
  public CompletionStage<Void> firstRound() {
    return firstRound;
  }

  /** Completes when nothing of the node is left, whoever ended it: {@link #close}, its actor system, or a failure, which is in the log. */
  public CompletionStage<Done> whenStopped() {
    return stopped.minimalCompletionStage();
  }

  /**
   * Leaves: refuses further operations, hands what is pending to the peers that can be reached, says goodbye and stops. Blocks until that is
   * done, about twenty seconds at most; it goes on behind where the thread is interrupted. Idempotent.
   */
  @Override
  public void close() {
    try {
      leave().thenCompose(done -> stop()).toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the node did not shut down cleanly", e);
    }
  }

  /** Where another node will serve that waits for the data directory of this one ({@code miso.storage.take-over}); empty where none does. */
  public Optional<Address> wantedBy() {
    return handOver.wantedBy();
  }

  /**
   * Leaves the data directory to a node that waits for it: answers what is under way, brings everything on disk, and stops. Blocks until that is done, which takes
   * a second or two at most. Until {@link #close}, who calls this node is led to the other one, and this one stands by: see {@link #isDirectoryFree}.
   */
  public void handOverTo(Address successor) {
    if (leaving.compareAndSet(false, true)) {
      left.complete(Done.getInstance());
      handOver
          .begin(successor, listening::unbind)
          .thenCompose(begun -> {
            var unusedMoving = services.moveOut();
            var unused = farewell.said();
            return Farewell.within(
                "closing connections",
                MOVE_TIMEOUT.plus(MOVE_TIMEOUT),
                listening.terminate(MOVE_TIMEOUT));
          })
          .thenCompose(done -> {
            operations.leave();
            lives.stop();
            return Farewell.within("stopping", STOP_TIMEOUT, lives.over());
          })
          .toCompletableFuture()
          .join();
    }
  }

  /** Whether the node to which this one handed over has ended, and no other one has come: then another has to be started here. */
  public boolean isDirectoryFree() {
    return handOver.isDirectoryFree();
  }

  /** Whether callers who come here are answered, by this node or by the one to which it handed over. */
  public boolean leadsToANode() {
    return !handOver.hasBegun() || handOver.passesOn();
  }

  /**
   * Functions with a session have their answers before anything is refused: they wait for whoever serves here next, and none of their calls fails where that is
   * soon. Four seconds at most, mostly far less, and five more where the others forgot this node: the phases of a shutdown have five each.
   */
  private CompletionStage<Done> leave() {
    if (leaving.compareAndSet(false, true)) {
      boolean isUsed = services.sessions() > 0;
      services.leave();
      Farewell.within(
              "finishing client requests",
              MOVE_TIMEOUT,
              listening
                  .unbind()
                  .thenCompose(unbound -> services.moveOut())
                  .thenCompose(moved -> isUsed
                      ? Farewell.after(LAST_ANSWERS)
                      : CompletableFuture.completedStage(Done.getInstance())))
          .thenCompose(moved -> {
            operations.leave();
            return Farewell.within(
                "replicating pending changes", DRAIN_TIMEOUT, farewell.drained());
          })
          .thenCompose(done ->
              Farewell.within("exporting state that no peer has", EXPORT_TIMEOUT, lives.leave()))
          .thenCompose(done -> Farewell.within("notifying peers", LEAVE_TIMEOUT, farewell.said()))
          .thenRun(() -> left.complete(Done.getInstance()));
    }
    return left;
  }

  private CompletionStage<Done> stop() {
    if (stopping.compareAndSet(false, true)) {
      CompletionStage<?> closed = handOver.hasBegun()
          ? handOver.lastCallers()
          : Farewell.within(
              "closing connections",
              UNBIND_TIMEOUT.plusSeconds(1),
              listening.terminate(UNBIND_TIMEOUT));
      closed
          .thenCompose(done -> {
            lives.stop();
            return Farewell.within(
                "stopping", STOP_TIMEOUT, lives.over().thenCompose(over -> system.end()));
          })
          .thenRun(() -> {
            operations.batches().stopped();
            end();
          });
    }
    return stopped;
  }

  private void end() {
    ended.complete(Done.getInstance());
    stopped.complete(Done.getInstance());
  }

  /** Where nobody told them to, what is left of the node goes after them; with their system nothing is left. */
  private void actorsStopped() {
    if (stopping.get() || handOver.hasBegun()) {
      return;
    }
    services.leave();
    operations.leave();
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
