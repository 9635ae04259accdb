package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Fills and empties outboxes in tests. */
final class Outboxes {

  /** A state, delta or part in a batch. */
  record Sent(CrdtKey key, Crdt<?> state, boolean isFull) {}

  private Outboxes() {}

  static Outbox of(Outbox.Bounds bounds, Outbox.Listener listener) {
    return of(bounds, false, new HeldCopies(), listener);
  }

  static Outbox of(
      Outbox.Bounds bounds, boolean compacts, HeldCopies copies, Outbox.Listener listener) {
    return new Outbox(bounds, compacts, new LogReview(copies, Duration.ofMinutes(1)), listener);
  }

  static void append(Outbox outbox, CrdtKey key, Delta delta) {
    outbox.log().append(Deltas.entry(key, delta));
  }

  static void acknowledge(Outbox outbox, long sequence) {
    outbox.acknowledge(sequence, true, key -> false);
  }

  /** Returns the contents of a batch, in the order in which the peer joins them. */
  static List<Sent> contents(Outgoing batch) {
    Shipment shipment = (Shipment) batch;
    List<Sent> sent = new ArrayList<>();
    shipment.items().forEach(item -> sent.add(new Sent(item.key(), item.state(), true)));
    shipment.entries().stream()
        .flatMap(each -> each.entry().records().stream())
        .forEach(record -> sent.add(
            new Sent(record.key(), record.delta().state(), record.kind().isFull())));
    return sent;
  }
}
