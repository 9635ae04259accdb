package io.miso.sdk;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A lock that one caller of the site holds at a time, for a limited time. It is not reentrant. The
 * function must have a primary; otherwise all methods fail with {@link MisoException.InvalidRequest}.
 *
 * <pre>{@code
 * Optional<Lease> acquired = object.getLock("report").tryAcquire(Duration.ofSeconds(30));
 * if (acquired.isPresent()) {
 *   try (Lease lease = acquired.get()) {
 *     storage.write(report, lease.token());
 *   }
 * }
 * }</pre>
 */
public interface Lock {
  /**
   * Acquires the lock if it is free, and returns empty otherwise.
   *
   * @param ttl the duration of the lease, at least 1 ms
   * @throws MisoException.Unconfirmed if the outcome is unknown. The lock may then stay taken for the TTL.
   */
  Optional<Lease> tryAcquire(Duration ttl);

  /** Asynchronous version of {@link #tryAcquire}. */
  CompletionStage<Optional<Lease>> tryAcquireAsync(Duration ttl);
}
