package io.miso.node.actor;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.ActorMaterializer;
import akka.stream.ActorMaterializerSettings;
import akka.stream.Materializer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.settings.SettingsFiles;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A node's resources in an actor system: one guardian, streams, timers and threads, which all stop
 * with the node. The system may belong to the application. It then needs no configuration for the
 * node, keeps its settings, and outlives the node.
 */
public final class NodeSystem {
  private static final String DISPATCHER = "miso.dispatcher";
  private static final AtomicInteger NODES = new AtomicInteger();

  /** Unique, because one system may host several nodes, concurrently or in sequence. */
  private final String name = "miso-" + NODES.incrementAndGet();

  private final ActorSystem<?> system;
  private final boolean own;
  private final Materializer streams;
  private final List<Cancellable> scheduled = new CopyOnWriteArrayList<>();

  private NodeSystem(ActorSystem<?> system, boolean own) {
    this.system = system;
    this.own = own;
    this.streams = streams(system);
  }

  /** Creates a new actor system, which terminates with the node. */
  public static NodeSystem own() {
    Config config = ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.parseResources("miso-system.conf"))
        .withFallback(SettingsFiles.load());
    return new NodeSystem(ActorSystem.create(Behaviors.empty(), "miso", config), true);
  }

  /** Uses an application's actor system. */
  public static NodeSystem in(ClassicActorSystemProvider host) {
    return new NodeSystem(Adapter.toTyped(host.classicSystem()), false);
  }

  /** Attributes do not reach Akka HTTP's streams, so their dispatcher can be set only here. */
  @SuppressWarnings("deprecation")
  private static Materializer streams(ActorSystem<?> system) {
    ActorMaterializerSettings settings =
        ActorMaterializerSettings.create(system.classicSystem()).withDispatcher(DISPATCHER);
    return ActorMaterializer.create(settings, system.classicSystem());
  }

  public ActorSystem<?> system() {
    return system;
  }

  /** Returns true if the system belongs to the node, and not to the application. */
  public boolean isOwn() {
    return own;
  }

  public Materializer streams() {
    return streams;
  }

  /**
   * Returns the settings of the node's server, which are independent of the application's servers.
   */
  public Config serverSettings() {
    return ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.parseResources("miso-server.conf"))
        .withFallback(own ? system.settings().config() : ConfigFactory.defaultReference());
  }

  /** Starts the parent of all actors of the node. */
  public void begin(Behavior<?> guardian) {
    var unused = system.systemActorOf(guardian, name, DispatcherSelector.fromConfig(DISPATCHER));
  }

  public void every(Duration interval, Runnable task) {
    var unused = untilCancelled(interval, task);
  }

  /** Runs a task that may block, unless the node stops before the delay has passed. */
  public void after(Duration delay, Runnable task) {
    scheduled.add(system
        .scheduler()
        .scheduleOnce(delay, task, system.dispatchers().lookup(DispatcherSelector.blocking())));
  }

  /** Like {@link #every}, for a task that may be cancelled before the node stops. */
  public Cancellable untilCancelled(Duration interval, Runnable task) {
    Cancellable repeated = system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, task, streams.executionContext());
    scheduled.removeIf(Cancellable::isCancelled);
    scheduled.add(repeated);
    return repeated;
  }

  /**
   * Makes a node in an application's system leave when that system shuts down, after the
   * application's services have completed their requests.
   */
  public void leavesWithHost(
      Supplier<CompletionStage<Done>> leave, Supplier<CompletionStage<Done>> stop) {
    if (!own) {
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
      scheduled.add(shutdown.addCancellableTask(
          CoordinatedShutdown.PhaseServiceStop(), name + "-leaves", leave));
      scheduled.add(shutdown.addCancellableTask(
          CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
          name + "-stops",
          () -> leave.get().thenCompose(left -> stop.get())));
    }
  }

  /** Returns whether the actor system is shutting down. */
  public boolean isEnding() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** Releases the remaining resources, after the actors have stopped. */
  public CompletionStage<Done> end() {
    scheduled.forEach(Cancellable::cancel);
    if (!own) {
      streams.shutdown();
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    system.terminate();
    return system.getWhenTerminated();
  }
}
