package io.miso.sdk;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * One acquisition of a {@link Lock}. It can expire while its holder is paused, so guard writes to
 * the lock's object with {@link Batch#requireHeld}, and writes elsewhere with the {@link #token}.
 */
public interface Lease extends AutoCloseable {
  /** Returns the fencing token, which is greater than that of every earlier lease on the lock. */
  long token();

  /** Lets the lease end after the TTL, counted from now. Returns false if it had already ended. */
  boolean renew(Duration ttl);

  /** Asynchronous version of {@link #renew}. */
  CompletionStage<Boolean> renewAsync(Duration ttl);

  /** Frees the lock. Returns false, and changes nothing, if the lease had already ended. */
  boolean release();

  /** Asynchronous version of {@link #release}. */
  CompletionStage<Boolean> releaseAsync();

  /** Calls {@link #release}. */
  @Override
  default void close() {
    release();
  }
}
