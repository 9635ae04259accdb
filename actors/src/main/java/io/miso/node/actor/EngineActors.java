package io.miso.node.actor;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts the engine's actors, and the other actors of a {@link Life}, as children of a node's guardian. */
public final class EngineActors implements Life.Host {
  private final ActorContext<?> context;
  private final int loops;
  private final @Nullable EventLoops threads;
  private final String suffix;

  /**
   * Creates the host for one node identity.
   *
   * @param threads null if the parent's dispatcher has a single thread, as in a simulation, and runs all shards
   * @param suffix makes the actors' names unique
   */
  public EngineActors(
      ActorContext<?> context, int loops, @Nullable EventLoops threads, String suffix) {
    this.context = context;
    this.loops = loops;
    this.threads = threads;
    this.suffix = suffix;
  }

  @Override
  public int loops() {
    return loops;
  }

  @Override
  public EventLoop loop(int index) {
    return threads == null ? EventLoop.EXCLUSIVE : threads.get(index);
  }

  @Override
  public Mailbox<Runnable> startOnLoop(int index, Function<Runner<Runnable>, Core<Runnable>> core) {
    return start(
        index == 0 ? "objects" : "objects." + index,
        core,
        threads == null ? DispatcherSelector.sameAsParent() : threads.get(index).dispatcher());
  }

  @Override
  public Mailbox<Runnable> startWorker(
      String name, Function<Runner<Runnable>, Core<Runnable>> core) {
    return start(name, core, DispatcherSelector.blocking());
  }

  private Mailbox<Runnable> start(
      String name, Function<Runner<Runnable>, Core<Runnable>> core, DispatcherSelector dispatcher) {
    return CoreActor.startVital(context, name + suffix, core, dispatcher, null);
  }

  @Override
  public <M> Mailbox<M> startVital(String name, Function<Runner<M>, Core<M>> core) {
    // A loop refuses tasks only after the node's actors have been told to stop.
    Executor loop = threads == null ? null : task -> threads.ofPeers().tryExecute(task);
    return CoreActor.startVital(
        context, name + suffix, core, DispatcherSelector.sameAsParent(), loop);
  }

  @Override
  public Mailbox<DiscoveryCommand> startDiscovery(
      Function<Runner<DiscoveryCommand>, Core<DiscoveryCommand>> core) {
    return CoreActor.startVital(context, "functions" + suffix, DiscoveryCommand.class, core);
  }
}
