package io.miso.node.engine.object;

import io.miso.node.engine.loop.Actor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * One debounce timer, and the changes that wait for it. The first change starts the timer; later
 * ones do not delay it. An active CRDT has its own debouncer, an active object has one for its
 * passivated CRDTs, and a shard has one per interval for all the others.
 *
 * <p>A timer that fires also sends the changes of the shard's other debouncers with the same interval. Each shipment costs a commit, so their number must not grow
 * with the number of actors.
 */
public final class Debouncer {

  /** Changes that wait for a timer. */
  interface Waiter {

    /** Moves the changes to a shipment, and stops waiting. */
    void shipIn(Shipment shipment);
  }

  private final Shard shard;
  private final Actor<?> actor;
  private final Duration interval;
  private final long dueMs;
  private final Runnable whenEmpty;
  private final Set<Debouncer> group;
  private final Set<Waiter> waiting = new LinkedHashSet<>(2);

  /**
   * Starts the timer.
   *
   * @param due returns the actor's message that calls {@link #expire}
   * @param whenEmpty makes the owner forget this debouncer, which is not used again
   */
  <M> Debouncer(
      Shard shard,
      Actor<M> actor,
      Function<Debouncer, M> due,
      Duration interval,
      Runnable whenEmpty) {
    this.shard = shard;
    this.actor = actor;
    this.interval = interval;
    this.dueMs = shard.clock.steadyMillis() + interval.toMillis();
    this.whenEmpty = whenEmpty;
    this.group = shard.runningDebouncers.computeIfAbsent(interval, same -> new LinkedHashSet<>(2));
    group.add(this);
    actor.tellAfter(this, interval, due.apply(this));
  }

  Duration interval() {
    return interval;
  }

  /** Returns the time at which the timer fires, by the steady clock. */
  long dueMs() {
    return dueMs;
  }

  void add(Waiter waiter) {
    waiting.add(waiter);
  }

  void remove(Waiter waiter) {
    if (waiting.remove(waiter) && waiting.isEmpty()) {
      actor.cancel(this);
      group.remove(this);
      if (group.isEmpty()) {
        shard.runningDebouncers.remove(interval);
      }
      whenEmpty.run();
    }
  }

  void expire() {
    Shipment shipment = new Shipment(shard);
    for (Debouncer each : List.copyOf(group)) {
      List.copyOf(each.waiting).forEach(waiter -> waiter.shipIn(shipment));
    }
    assert waiting.isEmpty() : "changes wait for a timer that has fired";
    shipment.send();
    shard.scope.durability().commitEvery(interval);
  }
}
