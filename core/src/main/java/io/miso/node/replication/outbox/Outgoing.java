package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogRecord;
import java.util.List;

/** The next message for a peer. */
public sealed interface Outgoing {

  /** A batch. The peer joins the items first. */
  record Shipment(long sequence, List<Item> items, List<Queued.Entry> entries)
      implements Outgoing {}

  /**
   * Asks the peer for its summary of a large state.
   *
   * @param digest the digest of this node's state
   */
  record Question(CrdtKey key, long number, long digest) implements Outgoing {}

  /** A whole state in a batch, or a part of its difference to the peer's state. */
  record Item(Queued.State due, Crdt<?> state, boolean isPart) {
    public CrdtKey key() {
      return due.key;
    }

    long weight() {
      return LogRecord.weight(due.key, state.weight());
    }
  }
}
