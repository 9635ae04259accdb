package io.miso.sdk;

import java.util.concurrent.CompletionStage;

/**
 * A counter that can be incremented and decremented.
 *
 * <p>An amount may be negative. An amount of 0 only reads the value, and so sets no TTL.
 * Arithmetic is exact and never wraps around.
 */
public interface PNCounter extends Watchable<Long>, Conditional<Long>, Expiring, Renewable<Long> {

  /**
   * Adds an amount.
   *
   * @param amount any amount except {@code Long.MIN_VALUE}
   * @return the new value on this node
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long add(long amount);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<Long> addAsync(long amount);

  /**
   * Subtracts an amount.
   *
   * @param amount any amount except {@code Long.MIN_VALUE}
   * @return the new value on this node, which can be negative
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long subtract(long amount);

  /** Asynchronous version of {@link #subtract}. */
  CompletionStage<Long> subtractAsync(long amount);

  /**
   * Returns the value on this node, or 0 if the counter was never written or was deleted.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Long> getValueAsync();
}
