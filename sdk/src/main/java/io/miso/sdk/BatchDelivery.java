package io.miso.sdk;

import java.time.Duration;

/**
 * A batch that is tracked until peers acknowledge it. Call {@link #apply}, and then
 * {@link #report}. With a daemon, {@code apply} already waits for the acknowledgements or the
 * delivery's timeout.
 */
public interface BatchDelivery extends Batch, Delivery {

  @Override
  BatchDelivery withTtl(Duration ttl);
}
