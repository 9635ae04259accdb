package io.miso.node.actor;

import akka.actor.Cancellable;
import akka.actor.LightArrayRevolverScheduler;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.ExtensibleBehavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The actor that runs a {@link Core}, with its mailbox, timers and children. It avoids Akka's own
 * timers, which create a logger by a stack walk when an actor's first timer fires. For the actor of
 * a CRDT, which often lives only for seconds, that would cost more than all its other work.
 */
public final class CoreActor<M> extends ExtensibleBehavior<M> implements Runner<M> {

  /** Messages to a stopped actor are dropped silently: a dead letter would only name a lambda. */
  private record ActorMailbox<M>(ActorRef<M> actor, AtomicBoolean stopped) implements Mailbox<M> {
    @Override
    public void tell(M message) {
      if (!stopped.get()) {
        actor.tell(message);
      }
    }
  }

  /**
   * A timer, which is also the message sent when it fires. It is ignored if it has been replaced or
   * cancelled by then.
   */
  private static final class Timer<M> {
    private final Object name;
    private final M message;
    private final @Nullable Duration interval;
    private @Nullable Cancellable next;

    private Timer(Object name, M message, @Nullable Duration interval) {
      this.name = name;
      this.message = message;
      this.interval = interval;
    }
  }

  /** An exact timer cannot be cancelled, only ignored, so a long one would keep its message in memory. */
  private static final Duration MAX_EXACT = Duration.ofMillis(500);

  private final ActorContext<M> context;
  private final ActorMailbox<M> self;

  /** The timers by name. Null if there are none, as for most actors. */
  private @Nullable Map<Object, Timer<M>> timers;

  private final Core<M> core;
  private long started;

  private boolean stopping;

  private CoreActor(
      ActorContext<M> context, Function<Runner<M>, Core<M>> start, AtomicBoolean stopped) {
    this.context = context;
    this.self = new ActorMailbox<>(context.getSelf(), stopped);
    this.core = start.apply(this);
  }

  /** Returns an actor that stops if its core fails. */
  public static <M> Behavior<M> create(Function<Runner<M>, Core<M>> start) {
    return create(start, new AtomicBoolean());
  }

  private static <M> Behavior<M> create(Function<Runner<M>, Core<M>> start, AtomicBoolean stopped) {
    return Behaviors.setup(context -> new CoreActor<>(context, start, stopped));
  }

  /** Starts the actor of a core whose failure also fails the parent. */
  public static <M> Mailbox<M> startVital(
      ActorContext<?> parent, String name, Function<Runner<M>, Core<M>> start) {
    return startVital(parent, name, start, DispatcherSelector.sameAsParent());
  }

  static <M> Mailbox<M> startVital(
      ActorContext<?> parent,
      String name,
      Function<Runner<M>, Core<M>> start,
      DispatcherSelector dispatcher) {
    AtomicBoolean stopped = new AtomicBoolean();
    ActorRef<M> actor = parent.spawn(create(start, stopped), name, dispatcher);
    parent.watch(actor);
    return new ActorMailbox<>(actor, stopped);
  }

  /** Stops a child actor without failing the parent. */
  public static void stop(ActorContext<?> parent, Mailbox<?> started) {
    ActorRef<?> actor = ((ActorMailbox<?>) started).actor();
    parent.unwatch(actor);
    parent.stop(actor);
  }

  /** Wraps an actor as a mailbox. */
  public static <M> Mailbox<M> mailbox(ActorRef<M> actor) {
    return new ActorMailbox<>(actor, new AtomicBoolean());
  }

  @Override
  public Behavior<M> receive(TypedActorContext<M> same, M message) {
    if ((Object) message instanceof Timer<?> timer) {
      ranOut(timer);
    } else {
      core.handle(message);
    }
    return stopping ? Behaviors.stopped() : this;
  }

  private void ranOut(Timer<?> timer) {
    @Nullable Timer<M> own = timers == null ? null : timers.get(timer.name);
    if (own != timer) {
      return;
    }
    if (own.interval == null) {
      forget(own.name);
    } else {
      schedule(own, own.interval);
    }
    core.handle(own.message);
  }

  @Override
  public Behavior<M> receiveSignal(TypedActorContext<M> same, Signal signal) {
    if (signal instanceof PreRestart) {
      cancelAll();
      return this;
    }
    if (signal instanceof PostStop) {
      cancelAll();
      self.stopped().set(true);
      core.stopped();
      return this;
    }
    return Behaviors.unhandled();
  }

  @Override
  public void tell(M message) {
    self.tell(message);
  }

  @Override
  public void tellAfter(Object timer, Duration delay, M message) {
    start(new Timer<>(timer, message, null), delay);
  }

  @Override
  public void tellEvery(Object timer, Duration interval, M message) {
    start(new Timer<>(timer, message, interval), interval);
  }

  private void start(Timer<M> timer, Duration delay) {
    register(timer);
    schedule(timer, delay);
  }

  private void register(Timer<M> timer) {
    cancel(timer.name);
    if (timers == null) {
      timers = new HashMap<>(2);
    }
    timers.put(timer.name, timer);
  }

  private void schedule(Timer<M> timer, Duration delay) {
    timer.next = context.scheduleOnce(delay, self.actor().unsafeUpcast(), timer);
  }

  /** Akka's scheduler rounds a delay up to its tick and counts from the next one, so short delays use the JDK's. */
  @Override
  public void tellAfterExactly(Object name, Duration delay, M message) {
    Timer<M> timer = new Timer<>(name, message, null);
    if (delay.compareTo(MAX_EXACT) > 0
        || !(context.getSystem().classicSystem().scheduler()
            instanceof LightArrayRevolverScheduler)) {
      start(timer, delay);
      return;
    }
    register(timer);
    Mailbox<Object> own = new ActorMailbox<>(self.actor().unsafeUpcast(), self.stopped());
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(() -> own.tell(timer));
  }

  @Override
  public void cancel(Object timer) {
    @Nullable Timer<M> running = forget(timer);
    if (running != null && running.next != null) {
      running.next.cancel();
    }
  }

  private @Nullable Timer<M> forget(Object timer) {
    if (timers == null) {
      return null;
    }
    @Nullable Timer<M> forgotten = timers.remove(timer);
    if (timers.isEmpty()) {
      timers = null;
    }
    return forgotten;
  }

  private void cancelAll() {
    if (timers != null) {
      List.copyOf(timers.keySet()).forEach(this::cancel);
    }
  }

  @Override
  public <N> Mailbox<N> start(String name, Function<Runner<N>, Core<N>> other) {
    AtomicBoolean stopped = new AtomicBoolean();
    return new ActorMailbox<>(spawn(name, create(other, stopped)), stopped);
  }

  @Override
  public <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other) {
    return startVital(context, numbered(name), other);
  }

  @Override
  public void unwatch(Mailbox<?> vital) {
    context.unwatch(((ActorMailbox<?>) vital).actor());
  }

  @Override
  public void whenOver(Mailbox<?> other, M message) {
    context.watchWith(((ActorMailbox<?>) other).actor(), message);
  }

  private <N> ActorRef<N> spawn(String name, Behavior<N> behavior) {
    return context.spawn(behavior, numbered(name), DispatcherSelector.sameAsParent());
  }

  private String numbered(String name) {
    return name + "-" + started++;
  }

  @Override
  public void stop() {
    stopping = true;
  }
}
