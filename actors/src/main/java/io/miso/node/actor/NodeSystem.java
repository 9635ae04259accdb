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
 * What a node has of an actor system: one guardian, streams, timers and threads, all of which end with it. The system may be its user's, who
 * configures nothing for it, keeps his settings, and has it go on after the node.
 */
public final class NodeSystem {
  private static final String DISPATCHER = "miso.dispatcher";
  private static final AtomicInteger NODES = new AtomicInteger();

  /** Several nodes may live in one system, at a time and one after another. */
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

  /** A new system, which ends with the node. */
  public static NodeSystem own() {
    Config config = ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.parseResources("miso-system.conf"))
        .withFallback(SettingsFiles.load());
    return new NodeSystem(ActorSystem.create(Behaviors.empty(), "miso", config), true);
  }

  /** A part of somebody's system. */
  public static NodeSystem in(ClassicActorSystemProvider host) {
    return new NodeSystem(Adapter.toTyped(host.classicSystem()), false);
  }

  /** No attribute reaches the streams of Akka HTTP, so their threads can be named here alone. */
  @SuppressWarnings("deprecation")
  private static Materializer streams(ActorSystem<?> system) {
    ActorMaterializerSettings settings =
        ActorMaterializerSettings.create(system.classicSystem()).withDispatcher(DISPATCHER);
    return ActorMaterializer.create(settings, system.classicSystem());
  }

  public ActorSystem<?> system() {
    return system;
  }

  public Materializer streams() {
    return streams;
  }

  /** Of the node's server alone. Those of the user's servers are no concern of it. */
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

  /** As {@link #every}, for what may end before the node does. */
  public Cancellable untilCancelled(Duration interval, Runnable task) {
    Cancellable repeated = system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, task, streams.executionContext());
    scheduled.removeIf(Cancellable::isCancelled);
    scheduled.add(repeated);
    return repeated;
  }

  /** Has a node in somebody's system leave when that one is shut down: what its user's services still answer comes first. */
  public void leavesWithHost(
      Supplier<CompletionStage<Done>> leave, Supplier<CompletionStage<Done>> stop) {
    if (!own) {
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
      scheduled.add(shutdown.addCancellableTask(
          CoordinatedShutdown.PhaseServiceStop(), name + "-leaves", leave));
      scheduled.add(shutdown.addCancellableTask(
          CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), name + "-stops", stop));
    }
  }

  /** Whether the system ends, and the node with it. */
  public boolean isEnding() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** After the actors: ends what is left. */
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
