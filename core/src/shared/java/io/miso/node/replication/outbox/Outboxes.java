package io.miso.node.replication.outbox;

import io.miso.node.replication.exchange.HeldCopies;
import java.time.Duration;

/** Outboxes for tests of the queue by key. */
public final class Outboxes {

  private Outboxes() {}

  public static Outbox of(Outbox.Bounds bounds) {
    return of(bounds, new RecordedLosses());
  }

  public static Outbox of(Outbox.Bounds bounds, Outbox.Listener listener) {
    return new Outbox(bounds, new LogReview(new HeldCopies(), Duration.ofMinutes(1)), listener);
  }
}
