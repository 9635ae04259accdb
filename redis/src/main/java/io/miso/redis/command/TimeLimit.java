package io.miso.redis.command;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time limit of an {@code EXEC} or a script. The commands and scripts of a transaction share it, because no other command runs between them.
 *
 * @param startNanos a reading of the monotonic clock
 */
public record TimeLimit(long startNanos) {

  public static final Duration MAX = Duration.ofSeconds(5);

  /** Returns the limit of this run of the call's transaction. The first call starts it. */
  public static TimeLimit of(Call call, LongSupplier nanoTime) {
    return call.attachment(TimeLimit.class, () -> new TimeLimit(nanoTime.getAsLong()));
  }

  public boolean isExceeded(long nowNanos) {
    return nowNanos - startNanos >= MAX.toNanos();
  }
}
