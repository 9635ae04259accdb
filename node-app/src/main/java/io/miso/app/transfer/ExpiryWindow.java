package io.miso.app.transfer;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The results of an {@link ExpiryLookup} before and after some values were read.
 *
 * @param <S> the name of a CRDT, or a map field
 */
record ExpiryWindow<S>(Map<S, Optional<Instant>> before, Map<S, Optional<Instant>> after) {
  /** Returns false for data that existed only between the lookups, so that its expiry time is unknown. */
  boolean knows(S subject) {
    return after.containsKey(subject) || before.containsKey(subject);
  }

  /** Returns the expiry time from the last lookup that found the data; empty if the data was permanent then. */
  Optional<Instant> time(S subject) {
    return after.getOrDefault(subject, before.getOrDefault(subject, Optional.empty()));
  }

  /** Returns whether data that is permanent now may have expired and been created again, so that the value that was read may be the expired one. */
  boolean mayBeRecreated(S subject, Instant now) {
    return time(subject).isEmpty()
        && before.getOrDefault(subject, Optional.empty()).filter(now::isAfter).isPresent();
  }
}
