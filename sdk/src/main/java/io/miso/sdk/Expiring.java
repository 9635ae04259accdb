package io.miso.sdk;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What can be over at some time. From then on it is on every node as though nobody had written it, and leaves memory, disk and network. Whoever writes afterwards begins anew,
 * without an end.
 *
 * <p>The end is a part of the value: changes made until then, on whatever node, are over with it. Of ends set at the same time on several nodes the latest counts, so
 * that what somebody renewed without a connection to the others is there again once he is back. A deletion takes the end with it.
 *
 * <p>What is under a key of a map is over with the map, or earlier where it has an end of its own. What is in a map in a map has none: it is over with that.
 *
 * <p>Where each change is to let it last anew, {@link StatefulObject#lasting} and {@link ORMap#lasting} set the end with the change.
 */
public interface Expiring {

  /**
   * Has it be over so long after the node was asked.
   *
   * @param time from 1 ms on
   * @return whether there was anything: what was never written, deleted or over already stays so
   */
  default boolean expireAfter(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expireAfter} without waiting. */
  default CompletionStage<Boolean> expireAfterAsync(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Has it be over at a time; at once where that has passed.
   *
   * @param moment after 1970
   * @return as {@link #expireAfter}
   */
  default boolean expireAt(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expireAt} without waiting. */
  default CompletionStage<Boolean> expireAtAsync(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Takes the end away: it stays.
   *
   * @return as {@link #expireAfter}
   */
  default boolean persist() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #persist} without waiting. */
  default CompletionStage<Boolean> persistAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** When it is over, by the clocks of the nodes; empty where it stays, or there is nothing. Of what is in a map the end of its own, not that of the map. */
  default Optional<Instant> expiresAt() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expiresAt} without waiting. */
  default CompletionStage<Optional<Instant>> expiresAtAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
