package io.miso.node.replication.antientropy;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Withheld;
import io.miso.node.replication.outbox.Outbox;
import java.util.Set;

/** What this node holds and does not want itself: a peer that wants it is sent it until it is known to have it all. Evicted replicas are offered once the engine has loaded them. Pure. */
final class Offers {
  private final Outbox outbox;
  private final Copies copies;
  private final Sharing sharing;
  private final Withheld withheld;

  /** What is offered, until the peer is known to have it. */
  private final Unsettled offered = new Unsettled();

  Offers(Outbox outbox, Copies copies, Sharing sharing, Withheld withheld) {
    this.outbox = outbox;
    this.copies = copies;
    this.sharing = sharing;
    this.withheld = withheld;
  }

  /** Whether a full peer has a CRDT is not known here: nothing is offered to it but what deletions left. */
  void offer() {
    Set<CrdtKey> queued = outbox.unacknowledgedKeys();
    for (String function : sharing.offered()) {
      FunctionDigests digests = copies.digests(function);
      offered.settle(function, digests.live(), 0, -1, entry -> offer(entry, queued));
      digests.leftovers().forEach(entry -> offer(entry, queued));
    }
  }

  /** It is no longer known what the peer has of a CRDT. */
  void reopen(CrdtKey key) {
    offered.reopen(key);
  }

  /** Functions may be offered no more. */
  void forgetUnshared() {
    offered.retain(sharing.offered());
  }

  /** Whether the peer has it. */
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
