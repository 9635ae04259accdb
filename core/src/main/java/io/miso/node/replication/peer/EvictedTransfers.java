package io.miso.node.replication.peer;

import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the evicted replicas of whole objects to one peer, for a sync or for the peer's initial
 * fetch. An object may be larger than memory, so each page waits until the previous one is
 * acknowledged.
 */
final class EvictedTransfers {
  private static final int MAX_PAGE = 1_000;

  /** If the peer has all of so many pages, other work of the peer's actor gets a turn. */
  private static final int MAX_SKIPPED_PAGES = 20;

  private final class Transfer implements Consumer<Boolean> {
    private final ObjectKey object;
    private final LongPredicate mayLack;
    private final Consumer<Boolean> over;

    /** The first name of the next page; null after the last page. */
    private @Nullable String next = "";

    private boolean awaitsPeer;

    private Transfer(ObjectKey object, LongPredicate mayLack, Consumer<Boolean> over) {
      this.object = object;
      this.mayLack = mayLack;
      this.over = over;
    }

    private void sendPage() {
      int limit = (int) Math.min(MAX_PAGE, outbox.bounds().maxEvicted());
      for (int skipped = 0; next != null && skipped < MAX_SKIPPED_PAGES; skipped++) {
        Copies.Page page = copies.stored(object, next, limit, mayLack);
        next = page.next();
        if (!page.versions().isEmpty()) {
          outbox.bring(page.versions());
          break;
        }
      }
      awaitsPeer = true;
      outbox.whenAcknowledged(Covered.all(object), this);
    }

    @Override
    public void accept(Boolean acknowledged) {
      awaitsPeer = false;
      if ((!acknowledged || next == null) && transfers.remove(this)) {
        over.accept(acknowledged);
      }
    }
  }

  private final Outbox outbox;
  private final Copies copies;
  private final List<Transfer> transfers = new ArrayList<>();

  EvictedTransfers(Outbox outbox, Copies copies) {
    this.outbox = outbox;
    this.copies = copies;
  }

  /**
   * Starts a transfer. It also waits for whatever else is queued for the object.
   *
   * @param mayLack tests the key hash of an evicted replica
   * @param over receives true once the peer has everything, and false if that cannot be achieved
   */
  void start(ObjectKey object, LongPredicate mayLack, Consumer<Boolean> over) {
    Transfer transfer = new Transfer(object, mayLack, over);
    transfers.add(transfer);
    transfer.sendPage();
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
