package io.miso.node.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs cores without actors: all those of one node in one thread, each message in the order in which it was told. Whoever tells something from outside goes on once nothing
 * is left to handle.
 */
public final class SimulatedRunner<M> implements Runner<M> {
  /** Runs an action of a node later. */
  @FunctionalInterface
  public interface Later {
    void after(long delayMs, Runnable action);
  }

  /** What waits for the cores of one node. */
  private static final class Loop {
    private final Later later;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean running;
    private int cores;

    private Loop(Later later) {
      this.later = later;
    }

    private void add(Runnable work) {
      waiting.add(work);
      if (!running) {
        drain();
      }
    }

    private void drain() {
      running = true;
      try {
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
          next.run();
        }
      } finally {
        running = false;
      }
    }
  }

  private final Loop loop;

  /** How long it takes until the core hears what it is told. */
  private final LongSupplier wayMs;

  private final List<Runnable> over = new ArrayList<>();

  /** Ends this core's watches when it stops, as an actor does. The watched cores would otherwise keep it in memory. */
  private final List<Runnable> unwatch = new ArrayList<>();

  private final Map<Object, Long> timers = new HashMap<>();
  private long timersStarted;
  private boolean stopped;
  private boolean usesLoop;
  private boolean isOnLoop;
  private @Nullable Core<M> core;

  private SimulatedRunner(Loop loop, LongSupplier wayMs, Function<Runner<M>, Core<M>> start) {
    this.loop = loop;
    this.wayMs = wayMs;
    loop.cores++;
    loop.add(() -> core = start.apply(this));
  }

  /** Starts the first core of a node; those that it starts share its thread. */
  public static <M> SimulatedRunner<M> start(Later later, Function<Runner<M>, Core<M>> core) {
    return start(later, () -> 0, core);
  }

  /** Starts a core that has a thread of its own, and hears some time later what others tell it. */
  public static <M> SimulatedRunner<M> start(
      Later later, LongSupplier wayMs, Function<Runner<M>, Core<M>> core) {
    return new SimulatedRunner<>(new Loop(later), wayMs, core);
  }

  /** Starts another core of the same node. */
  public <N> SimulatedRunner<N> beside(Function<Runner<N>, Core<N>> other) {
    return new SimulatedRunner<>(loop, () -> 0, other);
  }

  /** Like {@link EventLoop#tryEnter}: messages wait until {@link #exit}. */
  public boolean tryEnter() {
    boolean isIdle = !loop.running;
    loop.running = true;
    return isIdle;
  }

  public void exit() {
    loop.drain();
  }

  /** Returns how many cores of this node are running. */
  public int cores() {
    return loop.cores;
  }

  @Override
  public void tell(M message) {
    long delayMs = wayMs.getAsLong();
    if (delayMs > 0) {
      loop.later.after(delayMs, () -> hear(message));
    } else {
      hear(message);
    }
  }

  private void hear(M message) {
    loop.add(() -> {
      if (core != null && !stopped) {
        isOnLoop = usesLoop && message instanceof Routine && core.isBrief(message);
        core.handle(message);
        isOnLoop = false;
      }
    });
  }

  @Override
  public void tellAfter(Object timer, Duration delay, M message) {
    long number = ++timersStarted;
    timers.put(timer, number);
    loop.later.after(delay.toMillis(), () -> {
      if (timers.remove(timer, number)) {
        tell(message);
      }
    });
  }

  @Override
  public void tellEvery(Object timer, Duration interval, M message) {
    long number = ++timersStarted;
    timers.put(timer, number);
    again(timer, number, interval, message);
  }

  private void again(Object timer, long number, Duration interval, M message) {
    loop.later.after(interval.toMillis(), () -> {
      if (!stopped && Objects.equals(timers.get(timer), number)) {
        tell(message);
        again(timer, number, interval, message);
      }
    });
  }

  @Override
  public void cancel(Object timer) {
    timers.remove(timer);
  }

  @Override
  public <N> Mailbox<N> start(String name, Function<Runner<N>, Core<N>> other) {
    return beside(other);
  }

  @Override
  public <N> Mailbox<N> startOnLoop(String name, Function<Runner<N>, Core<N>> other) {
    SimulatedRunner<N> started = beside(other);
    started.usesLoop = true;
    return started;
  }

  @Override
  public boolean isOnLoop() {
    return isOnLoop;
  }

  /** Nothing fails in a simulation but by a bug, which ends it. */
  @Override
  public <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other) {
    return beside(other);
  }

  @Override
  public void whenOver(Mailbox<?> other, M message) {
    Runnable notice = () -> tell(message);
    List<Runnable> notices = ((SimulatedRunner<?>) other).over;
    notices.add(notice);
    unwatch.add(() -> notices.remove(notice));
  }

  @Override
  public void stop() {
    loop.add(() -> {
      if (!stopped && core != null) {
        stopped = true;
        loop.cores--;
        core.stopped();
        unwatch.forEach(Runnable::run);
        over.forEach(Runnable::run);
      }
    });
  }
}
