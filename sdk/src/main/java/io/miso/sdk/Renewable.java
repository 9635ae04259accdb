package io.miso.sdk;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A CRDT whose value can be read together with a renewal of its TTL.
 *
 * @param <V> the type of the value
 */
public interface Renewable<V> {

  /**
   * Returns the value on this node, and sets the TTL in the same operation, as
   * {@link Expiring#expireAfter} does. A CRDT that does not exist is not created. The renewal is a
   * write, which is stored and replicated.
   *
   * @param ttl at least 1 ms
   */
  default V getAndRenew(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #getAndRenew}. */
  default CompletionStage<V> getAndRenewAsync(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
