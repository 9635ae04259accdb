package io.miso.node.replication.position;

import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeReader;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends one peer the changed replicas of whole objects, for a sync or for the peer's initial fetch. An object may be larger than memory, so each page waits until
 * the previous one is acknowledged. Pure.
 */
public final class ObjectTransfers {
  private static final int MAX_PAGE = 1_000;

  /** After examining this many replicas, other work of the peer's actor gets a turn. */
  private static final int MAX_WORK_PER_PAGE = 100_000;

  private final class Transfer implements Consumer<Boolean> {
    private final ObjectKey object;
    private final ChangeReader reader;
    private final Consumer<Boolean> over;
    private boolean awaitsPeer;

    private Transfer(ObjectKey object, ChangeCursor cursor, Consumer<Boolean> over) {
      this.object = object;
      this.reader = new ChangeReader(cursor, MAX_WORK_PER_PAGE);
      this.over = over;
    }

    private void sendPage() {
      int limit = (int) Math.min(MAX_PAGE, outbox.bounds().maxEvicted());
      reader.keys(limit).forEach(outbox::addFull);
      awaitsPeer = true;
      outbox.whenAcknowledged(Covered.all(object), this);
    }

    @Override
    public void accept(Boolean acknowledged) {
      awaitsPeer = false;
      if ((!acknowledged || reader.isDone()) && transfers.remove(this)) {
        over.accept(acknowledged);
      }
    }
  }

  private final Outbox outbox;
  private final List<Transfer> transfers = new ArrayList<>();

  public ObjectTransfers(Outbox outbox) {
    this.outbox = outbox;
  }

  /**
   * Starts a transfer. It also waits for whatever else is queued for the object.
   *
   * @param over receives true once the peer has everything, and false if that cannot be achieved
   */
  public void start(ObjectKey object, ChangeCursor cursor, Consumer<Boolean> over) {
    Transfer transfer = new Transfer(object, cursor, over);
    transfers.add(transfer);
    transfer.sendPage();
  }

  boolean isEmpty() {
    return transfers.isEmpty();
  }

  /** Queues the next page of each transfer that can continue. Returns true if it should be called again soon. */
  boolean advance() {
    if (transfers.isEmpty()) {
      return false;
    }
    transfers.stream().filter(each -> !each.awaitsPeer).toList().forEach(Transfer::sendPage);
    return transfers.stream().anyMatch(each -> !each.awaitsPeer);
  }

  /** Ends a transfer without a result. */
  @SuppressWarnings("ReferenceEquality") // the callback identifies the transfer
  void stop(Consumer<Boolean> over) {
    transfers.stream().filter(each -> each.over == over).forEach(outbox::stopWaiting);
    transfers.removeIf(each -> each.over == over);
  }

  /** Fails all transfers, because the peer is unreachable or may have lost earlier pages. */
  void fail() {
    for (Transfer transfer : List.copyOf(transfers)) {
      outbox.stopWaiting(transfer);
      transfer.accept(false);
    }
  }
}
