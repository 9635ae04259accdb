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
import akka.actor.typed.SupervisorStrategy;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The actor of a {@link Core}: its mailbox, its timers, and its children. Akka's own timers have each actor make a logger, by a walk through the stack, when the first
 * one runs out: for the actor of a CRDT, which often lives for some seconds, that is more than all else it does.
 */
public final class CoreActor<M> extends ExtensibleBehavior<M> implements Runner<M> {
  /** How many messages the actor was told; below zero once it is over. It outlives a core that fails. */
  @SuppressWarnings("serial") // never leaves the process
  private static final class Told extends AtomicLong {
    private long toEarlierCores;
  }

  /** What is told after the end is dropped: a line in the log for each would tell nobody anything. */
  private record ActorMailbox<M>(ActorRef<M> actor, Told told) implements Mailbox<M> {
    @Override
    public void tell(M message) {
      offer(message);
    }

    @Override
    public boolean offer(M message) {
      if (told.getAndIncrement() < 0) {
        return false;
      }
      actor.tell(message);
      return true;
    }
  }

  /** A timer, and what the actor is sent when it runs out: what was replaced or cancelled by then means nothing. */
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

  private static final long OVER = Long.MIN_VALUE;

  /** The last message of an actor whose {@link #ending} was asked for. */
  private static final Object END = new Object();

  private final ActorContext<M> context;
  private final ActorMailbox<M> self;

  /** By their names; null where there is none, as with most. */
  private @Nullable Map<Object, Timer<M>> timers;

  private final Core<M> core;
  private long started;
  private long heard;
  private boolean stopping;

  private CoreActor(ActorContext<M> context, Function<Runner<M>, Core<M>> start, Told told) {
    this.context = context;
    this.heard = told.toEarlierCores;
    this.self = new ActorMailbox<>(context.getSelf(), told);
    this.core = start.apply(this);
  }

  /** An actor that stops where its core fails. */
  public static <M> Behavior<M> create(Function<Runner<M>, Core<M>> start) {
    return create(start, new Told());
  }

  private static <M> Behavior<M> create(Function<Runner<M>, Core<M>> start, Told told) {
    return Behaviors.setup(context -> new CoreActor<>(context, start, told));
  }

  /** An actor that makes its core anew where that fails. */
  public static <M> Behavior<M> lasting(Function<Runner<M>, Core<M>> start) {
    return lasting(create(start));
  }

  private static <M> Behavior<M> lasting(Behavior<M> behavior) {
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
  }

  /** Starts the actor of a core, without which the one that starts it cannot go on. */
  public static <M> Mailbox<M> startVital(
      ActorContext<?> parent, String name, Function<Runner<M>, Core<M>> start) {
    Told told = new Told();
    ActorRef<M> actor = parent.spawn(create(start, told), name, DispatcherSelector.sameAsParent());
    parent.watch(actor);
    return new ActorMailbox<>(actor, told);
  }

  /** Stops an actor that the parent started, and can go on without from now on. */
  public static void stop(ActorContext<?> parent, Mailbox<?> started) {
    ActorRef<?> actor = ((ActorMailbox<?>) started).actor();
    parent.unwatch(actor);
    parent.stop(actor);
  }

  /** That of an actor. */
  public static <M> Mailbox<M> mailbox(ActorRef<M> actor) {
    return new ActorMailbox<>(actor, new Told());
  }

  @Override
  public Behavior<M> receive(TypedActorContext<M> same, M message) {
    if ((Object) message instanceof Timer<?> timer) {
      ranOut(timer);
    } else if (message == END) {
      stopping = true;
    } else {
      heard++;
      core.handle(message);
    }
    return stopping ? Behaviors.stopped() : this;
  }

  private void ranOut(Timer<?> timer) {
    @Nullable Timer<M> own = timers == null ? null : timers.get(timer.name);
    if (own != timer || self.told().getAndIncrement() < 0) {
      return;
    }
    heard++;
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
      self.told().toEarlierCores = heard;
      core.failed();
      return this;
    }
    if (signal instanceof PostStop) {
      cancelAll();
      self.told().set(OVER);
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
    cancel(timer.name);
    if (timers == null) {
      timers = new HashMap<>(2);
    }
    timers.put(timer.name, timer);
    schedule(timer, delay);
  }

  private void schedule(Timer<M> timer, Duration delay) {
    timer.next = context.scheduleOnce(delay, self.actor().unsafeUpcast(), timer);
  }

  /** Akka's scheduler takes a timer just after a tick, and counts its delay from the next one. */
  @Override
  public int lagMs() {
    return context.getSystem().classicSystem().scheduler()
            instanceof LightArrayRevolverScheduler wheel
        ? (int) wheel.TickDuration().toMillis()
        : 0;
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
    Told told = new Told();
    return new ActorMailbox<>(spawn(name, create(other, told)), told);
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
  public <N> Mailbox<N> startLasting(String name, Function<Runner<N>, Core<N>> other) {
    Told told = new Told();
    return new ActorMailbox<>(spawn(name, lasting(create(other, told))), told);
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

  @Override
  public BooleanSupplier ending() {
    long all = heard;
    return () -> {
      boolean ends = self.told().compareAndSet(all, OVER);
      if (ends) {
        self.actor().unsafeUpcast().tell(END);
      }
      return ends;
    };
  }
}
