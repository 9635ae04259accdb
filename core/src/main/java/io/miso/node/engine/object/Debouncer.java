package io.miso.node.engine.object;

import io.miso.node.engine.loop.Actor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One debounce timer, and the changes that wait for it. The first change starts the timer; later
 * ones do not delay it. An active CRDT has its own debouncer, an active object has one for its
 * passivated CRDTs, and a shard has one per interval for all the others.
 */
final class Debouncer {

  /** Changes that wait for a timer. */
  interface Waiter {

    /** Moves the changes to a shipment, and stops waiting. */
    void shipIn(Shipment shipment);
  }

  private final Shard shard;
  private final Actor actor;
  private final Duration interval;
  private final long dueMs;
  private final Runnable whenEmpty;
  private final Set<Waiter> waiting = new LinkedHashSet<>(2);

  /** @param whenEmpty makes the owner forget this debouncer, which is not used again */
  Debouncer(Shard shard, Actor actor, Duration interval, Runnable whenEmpty) {
    this.shard = shard;
    this.actor = actor;
    this.interval = interval;
    this.dueMs = shard.clock.steadyMillis() + interval.toMillis();
    this.whenEmpty = whenEmpty;
    actor.tellAfter(this, interval, this::expire);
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
      whenEmpty.run();
    }
  }

  private void expire() {
    Shipment shipment = new Shipment(shard);
    List.copyOf(waiting).forEach(waiter -> waiter.shipIn(shipment));
    assert waiting.isEmpty() : "changes wait for a timer that has fired";
    shipment.send();
    shard.scope.durability().commitEvery(interval);
  }
}
