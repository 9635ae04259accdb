package io.miso.node.trigger;

import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Route;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The resources that all triggers of a node share, with the access to their actor. */
public final class TriggerScope {
  final NodeSettings settings;
  final NodeClock clock;
  final RandomGenerator random;
  final CrdtTable table;
  final Durability durability;
  final TriggerHost host;
  final Webhooks webhooks;
  private volatile @Nullable Runner<Runnable> runner;

  /** The tasks from before the actor has started. It is its own lock. */
  private final List<Runnable> early = new ArrayList<>();

  /** @param host is not used before the actor starts */
  public TriggerScope(
      NodeSettings settings,
      NodeClock clock,
      RandomGenerator random,
      CrdtTable table,
      Durability durability,
      TriggerHost host,
      Webhooks webhooks) {
    this.settings = settings;
    this.clock = clock;
    this.random = random;
    this.table = table;
    this.durability = durability;
    this.host = host;
    this.webhooks = webhooks;
  }

  void started(Runner<Runnable> actor) {
    synchronized (early) {
      early.forEach(actor::tell);
      early.clear();
      runner = actor;
    }
  }

  /** Runs a task in a later message. Thread-safe. */
  void execute(Runnable task) {
    if (runner == null) {
      synchronized (early) {
        if (runner == null) {
          early.add(task);
          return;
        }
      }
    }
    Objects.requireNonNull(runner).tell(task);
  }

  /** Returns a callback for other threads. */
  Runnable inActor(Runnable task) {
    return () -> execute(task);
  }

  /** Runs a task after a delay, in place of the timer's previous one. */
  void later(Object timer, long delayMs, Runnable task) {
    Objects.requireNonNull(runner).tellAfter(timer, Duration.ofMillis(Math.max(1, delayMs)), task);
  }

  /** Returns a callback for any thread. The task runs once: at that call, or after a timeout. */
  Runnable orAfter(long timeoutMs, Runnable task) {
    AtomicBoolean hasRun = new AtomicBoolean();
    Runnable once = () -> {
      if (!hasRun.getAndSet(true)) {
        Objects.requireNonNull(runner).cancel(hasRun);
        task.run();
      }
    };
    later(hasRun, timeoutMs, once);
    return inActor(once);
  }

  /** Runs a task once every change that has been announced is on disk, and has its number. */
  void whenNumbered(Runnable task) {
    host.engine().whenNumbered(inActor(task));
  }

  /** Returns the time of the monotonic clock. Thread-safe. */
  long nowMs() {
    return clock.steadyMillis();
  }

  /** Returns a point before all changes that are not on disk yet. Thread-safe. */
  Since now() {
    return new Since(table.numbers().last(), nowMs());
  }

  NodeId self() {
    return host.view().self();
  }

  Route route(String function) {
    return host.primaries().route(function);
  }

  /** Returns false if the settings exclude this node from delivering. Thread-safe. */
  boolean mayDeliver() {
    return settings.triggers().delivers() && !settings.failover().isWitness();
  }
}
