package io.miso.sdk.binding.proxy;

import io.miso.sdk.Expiring;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** A proxy of a CRDT that can be over at some time. */
interface Placed extends Expiring {

  Place place();

  CompletionStage<?> getValueAsync();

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
   * So long from when the node is asked.
   *
   * @throws MisoException.InvalidRequest if that is less than a millisecond, or more than there are in 63 bits
   */
  static Op.Expire after(Duration time) {
    return new Op.Expire(positive("after_ms", time::toMillis), 0);
  }

  /** At a moment; refused as by {@link #after}, by its time since the epoch. */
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
