package io.miso.node.replication.antientropy;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Withheld;
import io.miso.node.replication.outbox.Outbox;
import java.util.Set;

/**
 * Sends the replicas that this node holds but does not want to a peer that wants them, until the
 * peer is known to have them all. Evicted replicas are offered once the engine has loaded them.
 * Pure.
 */
final class Offers {
  private final Outbox outbox;
  private final Copies copies;
  private final Sharing sharing;
  private final Withheld withheld;

  /** The offered replicas that the peer is not known to have yet. */
  private final Unsettled offered = new Unsettled();

  Offers(Outbox outbox, Copies copies, Sharing sharing, Withheld withheld) {
    this.outbox = outbox;
    this.copies = copies;
    this.sharing = sharing;
    this.withheld = withheld;
  }

  /**
   * Queues the offers. A full peer gets only tombstones, because this node does not know which
   * CRDTs it has.
   */
  void offer() {
    Set<CrdtKey> queued = outbox.unacknowledgedKeys();
    for (String function : sharing.offered()) {
      FunctionDigests digests = copies.digests(function);
      offered.settle(function, digests.live(), 0, -1, entry -> offer(entry, queued));
      digests.leftovers().forEach(entry -> offer(entry, queued));
    }
  }

  /** Notes that the peer's version of a CRDT is no longer known. */
  void reopen(CrdtKey key) {
    offered.reopen(key);
  }

  /** Forgets the functions that are no longer offered. */
  void forgetUnshared() {
    offered.retain(sharing.offered());
  }

  /** Queues the entry's missing replicas. Returns true if the peer has them all. */
  private boolean offer(DigestEntry entry, Set<CrdtKey> queued) {
    boolean all = true;
    for (CopyDigest copy : entry.copies()) {
      boolean known = outbox.known().has(copy.key(), copy.version());
      if (!known && !queued.contains(copy.key()) && !(withheld.isFull() && copy.live())) {
        outbox.addFull(copy.key());
      }
      all &= known;
    }
    return all;
  }
}
