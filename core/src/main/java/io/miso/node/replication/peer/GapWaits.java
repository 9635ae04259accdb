package io.miso.node.replication.peer;

import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Waits for local writes of which some were dropped from one peer's queue. A bulk transfer brings those, so a wait sends nothing itself.
 * Entries that are dropped later do not extend it. Pure.
 */
final class GapWaits {

  private final class Wait implements Consumer<Boolean> {
    private final Covered covered;
    private final Consumer<Boolean> over;
    private final String function;
    private final long generation;
    private boolean isQueueAcknowledged;

    private Wait(Covered covered, Consumer<Boolean> over) {
      this.covered = covered;
      this.over = over;
      this.function = covered.object().function();
      this.generation = outbox.log().gaps().generation(function);
    }

    @Override
    public void accept(Boolean acknowledged) {
      isQueueAcknowledged = acknowledged;
      if (!acknowledged && waits.remove(this)) {
        over.accept(false);
      }
    }
  }

  private final Outbox outbox;
  private final List<Wait> waits = new ArrayList<>();

  GapWaits(Outbox outbox) {
    this.outbox = outbox;
  }

  /**
   * Starts a wait. The peer must have coverage of the function.
   *
   * @param over receives true once the peer has the writes, and false if it refuses some or its stream breaks
   */
  void start(Covered covered, Consumer<Boolean> over) {
    Wait wait = new Wait(covered, over);
    waits.add(wait);
    outbox.whenAcknowledged(covered, wait);
  }

  /**
   * Ends the waits whose writes have arrived.
   *
   * @param uncovered takes over each wait whose function has lost its coverage, so that a transfer no longer proves anything
   */
  void settle(BiConsumer<Covered, Consumer<Boolean>> uncovered) {
    for (Wait wait : List.copyOf(waits)) {
      if (!outbox.known().coverage().covers(wait.function)) {
        if (remove(wait)) {
          uncovered.accept(wait.covered, wait.over);
        }
      } else if (wait.isQueueAcknowledged
          && !outbox.log().gaps().lacks(wait.function, wait.generation)
          && remove(wait)) {
        wait.over.accept(true);
      }
    }
  }

  /** Ends a wait without a result. */
  @SuppressWarnings("ReferenceEquality") // the callback identifies the wait
  void stop(Consumer<Boolean> over) {
    waits.stream().filter(each -> each.over == over).toList().forEach(this::remove);
  }

  /** Fails all waits, because the peer is unreachable. */
  void fail() {
    for (Wait wait : List.copyOf(waits)) {
      outbox.stopWaiting(wait);
      wait.accept(false);
    }
  }

  private boolean remove(Wait wait) {
    outbox.stopWaiting(wait);
    return waits.remove(wait);
  }
}
