package io.miso.node.trigger;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a key that is not a log shows at one time.
 *
 * @param value null if the key was deleted or has expired
 * @param fingerprint the same on all nodes that have the same writes, and different after each change; never 0
 */
record KeyState(@Nullable Crdt<?> value, boolean hasExpired, long fingerprint) {
  /** The state of a key that expired so long ago that nothing identifies its writes. */
  static final KeyState PURGED = new KeyState(null, true, 2);

  /** Returns null if the key has no replica. */
  static @Nullable KeyState of(List<Published> replicas, long timeMs) {
    long tombstones = 0;
    boolean hasExpired = false;
    for (Published replica : replicas) {
      Crdt<?> state = replica.state();
      Crdt<?> visible = state.at(timeMs);
      if (visible.isLive()) {
        // The expiry of a field changes only the next deadline.
        return new KeyState(visible, false, hash(visible.digest(), visible.nextMs(timeMs)));
      }
      tombstones += state.isEmpty() ? 0 : state.digest();
      hasExpired |= state.expires() && state.asOf(0).isLive();
    }
    if (tombstones == 0) {
      return replicas.isEmpty() ? null : PURGED;
    }
    return new KeyState(null, hasExpired, hash(tombstones, 0));
  }

  private static long hash(long one, long other) {
    return Hashing.xxh3_64().hashLongLongToLong(one, other) | 1;
  }
}
