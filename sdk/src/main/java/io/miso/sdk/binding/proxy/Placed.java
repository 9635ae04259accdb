package io.miso.sdk.binding.proxy;

import io.miso.sdk.Conditional;
import io.miso.sdk.Expiring;
import io.miso.sdk.MisoException;
import io.miso.sdk.Renewable;
import io.miso.sdk.Versioned;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * A proxy of a CRDT that can expire.
 *
 * @param <V> the type of its value
 */
interface Placed<V> extends Expiring, Renewable<V>, Conditional<V> {

  Place place();

  /** Converts the result of reading the whole value. */
  V valueOf(OpResult whole);

  @Override
  default Versioned<V> getVersioned() {
    return place().blocking().read(getVersionedAsync());
  }

  @Override
  default CompletionStage<Versioned<V>> getVersionedAsync() {
    return Conditions.read(place(), this::valueOf);
  }

  @Override
  default V getAndRenew(Duration ttl) {
    return place().blocking().write(getAndRenewAsync(ttl));
  }

  @Override
  default CompletionStage<V> getAndRenewAsync(Duration ttl) {
    return place().readAndRenew(after(ttl), this::valueOf);
  }

  @Override
  default Optional<Duration> ttl() {
    return place().blocking().read(ttlAsync());
  }

  @Override
  default CompletionStage<Optional<Duration>> ttlAsync() {
    Binding binding = place().way().binding;
    return expiresAtAsync()
        .thenApply(end ->
            end.map(at -> Duration.ofMillis(Math.max(0, at.toEpochMilli() - binding.nowMs()))));
  }

  @Override
  default boolean expireAfter(Duration time) {
    return place().blocking().write(expireAfterAsync(time));
  }

  @Override
  default CompletionStage<Boolean> expireAfterAsync(Duration time) {
    return set(after(time));
  }

  @Override
  default boolean expireAt(Instant moment) {
    return place().blocking().write(expireAtAsync(moment));
  }

  @Override
  default CompletionStage<Boolean> expireAtAsync(Instant moment) {
    return set(at(moment));
  }

  @Override
  default boolean persist() {
    return place().blocking().write(persistAsync());
  }

  @Override
  default CompletionStage<Boolean> persistAsync() {
    return set(new Op.Expire(0, 0));
  }

  @Override
  default Optional<Instant> expiresAt() {
    return place().blocking().read(expiresAtAsync());
  }

  @Override
  default CompletionStage<Optional<Instant>> expiresAtAsync() {
    return place().ask(new Op.What.End(), answer -> {
      long atMs = answer.count();
      return atMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(atMs));
    });
  }

  private CompletionStage<Boolean> set(Op.Expire end) {
    return place().change(end, OpResult::flag);
  }

  /**
   * Returns an operation that sets a TTL, counted from when the node applies it.
   *
   * @throws MisoException.InvalidRequest if the TTL is below 1 ms, or is 2^63 ms or more
   */
  static Op.Expire after(Duration time) {
    return new Op.Expire(positive("after_ms", time::toMillis), 0);
  }

  /**
   * Returns an operation that sets an expiry time. The limits of {@link #after} apply to its
   * milliseconds since the epoch.
   */
  static Op.Expire at(Instant moment) {
    return new Op.Expire(0, positive("at_ms", moment::toEpochMilli));
  }

  private static long positive(String field, LongSupplier millis) {
    try {
      long ms = millis.getAsLong();
      if (ms > 0) {
        return ms;
      }
      throw new MisoException.InvalidRequest(field, field + ": must be at least 1, not " + ms);
    } catch (ArithmeticException e) {
      throw new MisoException.InvalidRequest(field, field + ": must be below 2^63");
    }
  }
}
