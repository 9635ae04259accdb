package io.miso.node.actor;

import akka.actor.Cancellable;
import akka.actor.DeadLetterSuppression;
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
import io.miso.node.identity.ExactTimers;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Routine;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The actor that runs a {@link Core}, with its mailbox, timers and children. It avoids Akka's own
 * timers, which create a logger by a stack walk when an actor's first timer fires. For the actor of
 * a CRDT, which often lives only for seconds, that would cost more than all its other work.
 */
public sealed class CoreActor<M> extends ExtensibleBehavior<M> implements Runner<M>
    permits StatefulObjectActor, CrdtActor, FunctionDiscoveryActor {

  /**
   * The address of an actor.
   *
   * @param stopped set if further messages are dropped silently, because a dead letter would only name a lambda
   * @param inbox null unless the actor shares its work with an event loop
   */
  private record ActorMailbox<M>(
      ActorRef<M> actor, AtomicBoolean stopped, @Nullable LoopInbox inbox) implements Mailbox<M> {
    @Override
    public void tell(M message) {
      send(message);
    }

    /** Sends a message or a timer. */
    private void send(Object message) {
      if (stopped.get()) {
        return;
      }
      if (inbox == null) {
        actor.unsafeUpcast().tell(message);
      } else {
        inbox.add(message, contentOf(message) instanceof Routine);
      }
    }
  }

  /** Tells an actor that its {@link LoopInbox} needs it. */
  private enum Turn implements DeadLetterSuppression {
    TURN
  }

  /**
   * A timer, which is also the message sent when it fires. It is ignored if it has been replaced or
   * cancelled by then.
   */
  private static final class Timer<M> implements DeadLetterSuppression {
    private final Object name;
    private final M message;
    private final @Nullable Duration interval;
    private @Nullable Cancellable next;
    private @Nullable Future<?> exact;

    private Timer(Object name, M message, @Nullable Duration interval) {
      this.name = name;
      this.message = message;
      this.interval = interval;
    }

    @Override
    public String toString() {
      return "timer of " + message;
    }
  }

  /** For a longer delay, the error of Akka's scheduler does not matter. */
  private static final Duration MAX_EXACT = Duration.ofMillis(500);

  private final ActorContext<M> context;
  private final ActorMailbox<M> self;

  /** The timers by name. Null if there are none, as for most actors. */
  private @Nullable Map<Object, Timer<M>> timers;

  /** The loop for {@link #startOnLoop}. Null if there is none, so that such a child runs like any other. */
  private final @Nullable Executor loop;

  private final Core<M> core;
  private long started;

  private boolean stopping;

  /** Creates an actor with a protocol of named messages. */
  CoreActor(ActorContext<M> context, Function<Runner<M>, Core<M>> start) {
    this(context, start, new ActorMailbox<>(context.getSelf(), new AtomicBoolean(), null), null);
  }

  private CoreActor(
      ActorContext<M> context,
      Function<Runner<M>, Core<M>> start,
      ActorMailbox<M> self,
      @Nullable Executor loop) {
    this.context = context;
    this.self = self;
    this.loop = loop;
    this.core = start.apply(this);
  }

  /** Returns an actor that stops if its core fails. */
  public static <M> Behavior<M> create(Function<Runner<M>, Core<M>> start) {
    return create(start, new AtomicBoolean(), null, null);
  }

  private static <M> Behavior<M> create(
      Function<Runner<M>, Core<M>> start,
      AtomicBoolean stopped,
      @Nullable LoopInbox inbox,
      @Nullable Executor loop) {
    return Behaviors.setup(context -> {
      CoreActor<M> actor = new CoreActor<>(
          context, start, new ActorMailbox<>(context.getSelf(), stopped, inbox), loop);
      if (inbox != null) {
        inbox.open(actor.new InboxOwner());
      }
      return actor;
    });
  }

  /** Starts the actor of a core whose failure also fails the parent. */
  public static <M> Mailbox<M> startVital(
      ActorContext<?> parent, String name, Function<Runner<M>, Core<M>> start) {
    return startVital(parent, name, start, DispatcherSelector.sameAsParent(), null);
  }

  static <M> Mailbox<M> startVital(
      ActorContext<?> parent,
      String name,
      Function<Runner<M>, Core<M>> start,
      DispatcherSelector dispatcher,
      @Nullable Executor loop) {
    AtomicBoolean stopped = new AtomicBoolean();
    ActorRef<M> actor = parent.spawn(create(start, stopped, null, loop), name, dispatcher);
    parent.watch(actor);
    return new ActorMailbox<>(actor, stopped, null);
  }

  /** Starts the behaviour of a protocol. Its failure also fails the parent. */
  static <M> Mailbox<M> startVital(
      ActorContext<?> parent, String name, Class<M> protocol, Function<Runner<M>, Core<M>> start) {
    ActorRef<M> actor = parent.spawn(
        ProtocolBehaviors.of(protocol, start), name, DispatcherSelector.sameAsParent());
    parent.watch(actor);
    return mailbox(actor);
  }

  /** Stops a child actor without failing the parent. */
  public static void stop(ActorContext<?> parent, Mailbox<?> started) {
    ActorRef<?> actor = ((ActorMailbox<?>) started).actor();
    parent.unwatch(actor);
    parent.stop(actor);
  }

  /** Wraps an actor as a mailbox. */
  public static <M> Mailbox<M> mailbox(ActorRef<M> actor) {
    return new ActorMailbox<>(actor, new AtomicBoolean(), null);
  }

  @Override
  public Behavior<M> receive(TypedActorContext<M> same, M message) {
    if (message instanceof ActorTree.Describe describe) {
      describe.answer(context, this, core.subject());
      return this;
    }
    LoopInbox inbox = self.inbox();
    if (inbox == null) {
      return dispatch(message) ? this : Behaviors.stopped();
    }
    if (message instanceof Turn) {
      return inbox.runInActor() ? this : Behaviors.stopped();
    }
    inbox.add(message, false);
    return this;
  }

  /** Handles a message or a timer. Returns false if the core has asked to stop. */
  private boolean dispatch(Object message) {
    if (message instanceof Timer<?> timer) {
      ranOut(timer);
    } else {
      core.handle(typed(message));
    }
    return !stopping;
  }

  private static Object contentOf(Object message) {
    return message instanceof Timer<?> timer ? timer.message : message;
  }

  @SuppressWarnings("unchecked") // the mailbox takes nothing else, apart from timers
  private M typed(Object message) {
    return (M) message;
  }

  private final class InboxOwner implements LoopInbox.Owner {
    @Override
    public boolean isBrief(Object message) {
      Object content = contentOf(message);
      return content instanceof Routine && core.isBrief(typed(content));
    }

    @Override
    public boolean handle(Object message) {
      return dispatch(message);
    }

    @Override
    public void wake() {
      self.actor().unsafeUpcast().tell(Turn.TURN);
    }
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
      self.stopped().set(getClass() == CoreActor.class);
      if (self.inbox() != null) {
        self.inbox().close();
      }
      cancelAll();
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

  /** Akka's scheduler rounds a delay up to its tick and counts from the next one, so short delays use the JDK's. A test's own scheduler gets all timers. */
  private void schedule(Timer<M> timer, Duration delay) {
    if (delay.compareTo(MAX_EXACT) > 0
        || !(context.getSystem().classicSystem().scheduler()
            instanceof LightArrayRevolverScheduler)) {
      timer.next = context.scheduleOnce(delay, self.actor().unsafeUpcast(), timer);
      return;
    }
    // The callback must not keep a stopped core in memory.
    ActorMailbox<M> own = self;
    timer.exact =
        ExactTimers.schedule(delay.toNanos(), TimeUnit.NANOSECONDS, () -> own.send(timer));
  }

  @Override
  public void cancel(Object timer) {
    @Nullable Timer<M> running = forget(timer);
    if (running != null && running.next != null) {
      running.next.cancel();
    }
    if (running != null && running.exact != null) {
      running.exact.cancel(false);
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
    return spawn(name, other, null);
  }

  @Override
  public <N> Mailbox<N> startOnLoop(String name, Function<Runner<N>, Core<N>> other) {
    return spawn(name, other, loop == null ? null : new LoopInbox(loop));
  }

  @Override
  public boolean isOnLoop() {
    return self.inbox() != null && self.inbox().isOnLoop();
  }

  @Override
  public <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other) {
    return startVital(context, numbered(name), other);
  }

  @Override
  public <N> Mailbox<N> startVital(
      String name, Class<N> protocol, Function<Runner<N>, Core<N>> other) {
    return startVital(context, numbered(name), protocol, other);
  }

  @Override
  public void unwatch(Mailbox<?> vital) {
    context.unwatch(((ActorMailbox<?>) vital).actor());
  }

  @Override
  public void whenOver(Mailbox<?> other, M message) {
    context.watchWith(((ActorMailbox<?>) other).actor(), message);
  }

  private <N> Mailbox<N> spawn(
      String name, Function<Runner<N>, Core<N>> other, @Nullable LoopInbox inbox) {
    AtomicBoolean stopped = new AtomicBoolean();
    ActorRef<N> actor = context.spawn(
        create(other, stopped, inbox, loop), numbered(name), DispatcherSelector.sameAsParent());
    return new ActorMailbox<>(actor, stopped, inbox);
  }

  private String numbered(String name) {
    return name + "-" + started++;
  }

  @Override
  public void stop() {
    stopping = true;
  }
}
