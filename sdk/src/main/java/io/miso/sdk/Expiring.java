package io.miso.sdk;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A CRDT that can have an expiry time, set directly or as a TTL (time to live). Once the CRDT has
 * expired, every node treats it as never written, stops replicating it and removes it from memory
 * and disk. A later write starts a new value without an expiry time.
 *
 * <p>The expiry time is part of the replicated value and covers all earlier writes from any node.
 * If several nodes set an expiry time concurrently, the latest time wins. A value that was renewed
 * during a network partition therefore reappears on the other nodes when the partition heals.
 * Deleting a CRDT also removes its expiry time.
 *
 * <p>A map value expires with its map, or earlier if it has its own expiry time. A value in a
 * nested map cannot have its own expiry time; it expires with the nested map.
 *
 * <p>To renew the TTL with every write, use {@link StatefulObject#withTtl} or
 * {@link ORMap#withTtl}.
 * The manual's page on expiry lists the known limitations with several nodes.
 */
public interface Expiring {

  /**
   * Sets a TTL, counted from the time that the node receives the request.
   *
   * @param time the TTL, at least 1 ms
   * @return true if the CRDT exists; false if it was never written, was deleted or has expired, in
   *     which case nothing changes
   */
  default boolean expireAfter(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expireAfter}. */
  default CompletionStage<Boolean> expireAfterAsync(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Sets the expiry time. If that time has passed, the CRDT expires immediately.
   *
   * @param moment a time after the Unix epoch
   * @return true if the CRDT exists, as for {@link #expireAfter}
   */
  default boolean expireAt(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expireAt}. */
  default CompletionStage<Boolean> expireAtAsync(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Removes the expiry time, so that the CRDT no longer expires.
   *
   * @return true if the CRDT exists, as for {@link #expireAfter}
   */
  default boolean persist() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #persist}. */
  default CompletionStage<Boolean> persistAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the expiry time, which is measured by the nodes' clocks. The result is empty if the
   * CRDT has no expiry time or does not exist. For a map value, this is the value's own expiry time
   * and not the map's.
   */
  default Optional<Instant> expiresAt() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expiresAt}. */
  default CompletionStage<Optional<Instant>> expiresAtAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the time until {@link #expiresAt}; empty if there is no expiry time. With a daemon, it is
   * measured by the caller's clock.
   */
  default Optional<Duration> ttl() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #ttl}. */
  default CompletionStage<Optional<Duration>> ttlAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
