package io.miso.sdk;

import java.util.concurrent.CompletionStage;

/**
 * A grow-only counter.
 *
 * <p>Amounts must be positive; otherwise the call throws {@link MisoException.InvalidRequest}.
 * Arithmetic is exact and never wraps around.
 */
public interface GCounter extends Watchable<Long>, Conditional<Long>, Expiring, Renewable<Long> {

  /**
   * Adds an amount.
   *
   * @param amount a positive amount
   * @return the new value on this node
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long add(long amount);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<Long> addAsync(long amount);

  /**
   * Returns the value on this node, or 0 if the counter was never written or was deleted.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Long> getValueAsync();
}
