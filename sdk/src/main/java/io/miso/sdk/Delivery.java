package io.miso.sdk;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A view of an object's CRDTs whose writes are tracked until peers acknowledge them. A write
 * returns as usual, without waiting for acknowledgements, but the node replicates it immediately.
 * {@link #report} waits for the acknowledgements.
 *
 * <pre>{@code
 * Delivery delivery = object.delivery(Duration.ofSeconds(2));
 * long sum = delivery.getPNCounter("sum").add(5);
 * DeliveryReport report = delivery.report();
 * }</pre>
 *
 * <p>The timeout runs separately for each write, from the time that the node applies it. A report
 * covers all earlier writes through this delivery, so use separate deliveries for separate reports.
 * Reads behave as usual.
 */
public interface Delivery extends ObjectCrdts {

  /**
   * Waits for the acknowledgements of all earlier writes through this delivery. A peer that does
   * not respond in time causes no exception; the report lists it.
   *
   * @throws IllegalStateException if no write was made through this delivery
   * @throws MisoException the error of a write through this delivery that failed. Also
   *     {@link MisoException.Unavailable} or {@link MisoException.LimitExceeded} if all writes were
   *     applied but the node could not track them, or the connection to the node broke; in that
   *     case use {@link StatefulObject#sync}.
   */
  DeliveryReport report();

  /** Asynchronous version of {@link #report}. */
  CompletionStage<DeliveryReport> reportAsync();

  /** Returns a view of this same delivery in which every write also sets a TTL. */
  @Override
  default Delivery withTtl(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Starts a batch whose writes this delivery's report covers once the batch is applied. */
  @Override
  default BatchDelivery batch() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
