package io.miso.node.engine.loop;

import static java.util.Objects.requireNonNull;

import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The actor of a shard, an object or a CRDT. Its messages are tasks, which may use all state of the
 * shard because they run on the shard's event loop. Any code on that loop may call these methods,
 * also before the actor has started. If a task throws, the failure escalates and the node stops.
 */
public final class Actor implements Core<Runnable> {
  private final LoopClock clock;
  private final @Nullable Actor parent;
  private final Runnable onStop;
  private List<Consumer<Runner<Runnable>>> beforeStart = new ArrayList<>(0);
  private @Nullable Runner<Runnable> runner;
  private @Nullable Mailbox<Runnable> address;

  public Actor(LoopClock clock, @Nullable Actor parent, Runnable onStop) {
    this.clock = clock;
    this.parent = parent;
    this.onStop = onStop;
  }

  public Core<Runnable> started(Runner<Runnable> own) {
    runner = own;
    beforeStart.forEach(action -> action.accept(own));
    beforeStart = List.of();
    return this;
  }

  @Override
  public void handle(Runnable task) {
    clock.tick();
    task.run();
  }

  @Override
  public void stopped() {
    onStop.run();
  }

  public void tell(Runnable task) {
    if (runner == null) {
      beforeStart.add(own -> own.tell(task));
    } else {
      runner.tell(task);
    }
  }

  /** Runs a task after a delay, or after the queued messages if the delay is zero. Replaces an earlier timer of that name. */
  public void tellAfter(Object timer, Duration delay, Runnable task) {
    if (delay.isZero()) {
      tell(task);
      return;
    }
    withRunner(own -> own.tellAfter(timer, delay, task));
  }

  public void tellEvery(Object timer, Duration interval, Runnable task) {
    withRunner(own -> own.tellEvery(timer, interval, task));
  }

  public void cancel(Object timer) {
    withRunner(own -> own.cancel(timer));
  }

  /** Starts a child. Akka lets an actor start and unwatch children only while it handles a message. */
  public Actor startChild(String name) {
    Actor child = new Actor(clock, this, () -> {});
    tell(() -> child.address = requireNonNull(runner).startVital(name, child::started));
    return child;
  }

  /** Stops a child after the messages that it has. */
  public void stop() {
    Actor supervisor = requireNonNull(parent);
    supervisor.tell(() -> {
      requireNonNull(supervisor.runner).unwatch(requireNonNull(address));
      tell(() -> requireNonNull(runner).stop());
    });
  }

  private void withRunner(Consumer<Runner<Runnable>> action) {
    if (runner == null) {
      beforeStart.add(action);
    } else {
      action.accept(runner);
    }
  }
}
