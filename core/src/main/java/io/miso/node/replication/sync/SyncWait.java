package io.miso.node.replication.sync;

import io.miso.node.replication.position.Feeds;
import java.util.function.Consumer;

/** Continues a wait for a delivery until it is known whether the peer has saved the data. Pure. */
public final class SyncWait {
  /** The callback for the delivery. */
  public final Consumer<Boolean> delivery = this::deliveryEnded;

  private final Consumer<Boolean> diskCheck = this::diskCheckEnded;
  private final Feeds feeds;
  private final String function;
  private final Consumer<SyncOutcome> over;
  private volatile boolean isOver;

  public SyncWait(Feeds feeds, String function, Consumer<SyncOutcome> over) {
    this.feeds = feeds;
    this.function = function;
    this.over = over;
  }

  private void deliveryEnded(boolean isAcknowledged) {
    if (isAcknowledged) {
      feeds.outbox().checkDisk(diskCheck);
    } else {
      end(feeds.isFull(function) ? SyncOutcome.INCOMPLETE : SyncOutcome.FAILED);
    }
  }

  private void diskCheckEnded(boolean hasAnswered) {
    if (hasAnswered) {
      end(feeds.outbox().mayLose() ? SyncOutcome.UNSAVED : SyncOutcome.SAVED);
    } else {
      end(SyncOutcome.FAILED);
    }
  }

  public void end(SyncOutcome outcome) {
    isOver = true;
    over.accept(outcome);
  }

  /** Thread-safe. */
  public boolean isOver() {
    return isOver;
  }

  /** Ends the wait without an outcome. */
  public void cancel() {
    feeds.stopWaiting(delivery);
    feeds.stopWaiting(diskCheck);
  }
}
