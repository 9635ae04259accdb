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
 * The mailbox and the timers of a shard, an object or a CRDT. Its handler may use all state of the shard, because it runs on the shard's event loop. Any code on that
 * loop may send messages and set timers, also before the actor has started. If the handler throws, the failure escalates and the node stops.
 *
 * @param <M> the type of its messages
 */
public final class Actor<M> implements Core<M> {
  private final LoopClock clock;
  private final Core<M> handler;
  private List<Consumer<Runner<M>>> beforeStart = new ArrayList<>(0);
  private @Nullable Runner<M> runner;
  private @Nullable Mailbox<M> address;

  public Actor(LoopClock clock, Core<M> handler) {
    this.clock = clock;
    this.handler = handler;
  }

  public Core<M> started(Runner<M> own) {
    runner = own;
    beforeStart.forEach(action -> action.accept(own));
    beforeStart = List.of();
    return this;
  }

  @Override
  public void handle(M message) {
    clock.tick();
    handler.handle(message);
  }

  @Override
  public String subject() {
    return handler.subject();
  }

  @Override
  public void stopped() {
    handler.stopped();
  }

  public void tell(M message) {
    if (runner == null) {
      beforeStart.add(own -> own.tell(message));
    } else {
      runner.tell(message);
    }
  }

  /** Sends a message after a delay, or after the queued messages if the delay is zero. Replaces an earlier timer of that name. */
  public void tellAfter(Object timer, Duration delay, M message) {
    if (delay.isZero()) {
      tell(message);
      return;
    }
    withRunner(own -> own.tellAfter(timer, delay, message));
  }

  public void tellEvery(Object timer, Duration interval, M message) {
    withRunner(own -> own.tellEvery(timer, interval, message));
  }

  public void cancel(Object timer) {
    withRunner(own -> own.cancel(timer));
  }

  /** Starts a child. Only this actor's handler may call it. */
  public <N> void spawn(String name, Class<N> protocol, Actor<N> child) {
    child.address = requireNonNull(runner).startVital(name, protocol, child::started);
  }

  public boolean isSpawned() {
    return address != null;
  }

  /** Sends a child the message at which it stops. Only this actor's handler may call it. */
  public <N> void dismiss(Actor<N> child, N last) {
    requireNonNull(runner).unwatch(requireNonNull(child.address));
    child.tell(last);
  }

  /** Stops this actor after the current message. */
  public void stop() {
    requireNonNull(runner).stop();
  }

  private void withRunner(Consumer<Runner<M>> action) {
    if (runner == null) {
      beforeStart.add(action);
    } else {
      action.accept(runner);
    }
  }
}
