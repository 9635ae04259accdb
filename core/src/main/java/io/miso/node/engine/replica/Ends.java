package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import java.time.Duration;

/**
 * The former name of {@link ExpiryTimer}.
 *
 * @deprecated use {@link ExpiryTimer} and {@link Deadlines#RETENTION_MS}
 */
@Deprecated
public final class Ends {
  public static final Duration KEPT = Duration.ofMillis(Deadlines.RETENTION_MS);

  private Ends() {}

  public static long nextMs(Crdt<?> state, long timeMs) {
    return ExpiryTimer.nextMs(state, timeMs);
  }
}
