package io.miso.node.trigger;

import com.dynatrace.hash4j.hashing.Hashing;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.WriteTimes;
import io.miso.node.engine.replica.Published;
import io.miso.node.inspection.ReadableValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a key that is not a log shows at one time.
 *
 * @param value null if the key was deleted or has expired
 * @param fingerprint differs after each visible change; never 0. It ignores deleted writes, because only some nodes may still have had their tombstone when the key was written again.
 */
record KeyState(@Nullable Crdt<?> value, boolean hasExpired, long fingerprint) {
  /** The state of a key that expired so long ago that nothing identifies its writes. */
  static final KeyState PURGED = new KeyState(null, true, 2);

  /** A larger value is identified by its digest, which takes constant time but includes deleted writes. */
  private static final long MAX_HASHED_WEIGHT = 1 << 20;

  private static final JsonFactory JSON = new JsonFactory();

  /** Returns null if the key has no replica. */
  static @Nullable KeyState of(List<Published> replicas, long timeMs) {
    long tombstones = 0;
    long lastWriteMs = WriteTimes.UNKNOWN;
    boolean hasExpired = false;
    for (Published replica : replicas) {
      Crdt<?> state = replica.state();
      Crdt<?> visible = state.at(timeMs);
      if (visible.isLive()) {
        return new KeyState(visible, false, fingerprintOf(visible, timeMs));
      }
      tombstones += state.isEmpty() ? 0 : state.digest();
      lastWriteMs = Math.max(lastWriteMs, lastWriteMs(state));
      hasExpired |= state.expires() && state.asOf(0).isLive();
    }
    if (tombstones == 0) {
      return replicas.isEmpty() ? null : PURGED;
    }
    return new KeyState(
        null, hasExpired, hash(lastWriteMs == WriteTimes.UNKNOWN ? tombstones : lastWriteMs, 0));
  }

  static long fingerprintOf(Crdt<?> visible, long timeMs) {
    long lastWriteMs = lastWriteMs(visible);
    if (lastWriteMs == WriteTimes.UNKNOWN || visible.weight() > MAX_HASHED_WEIGHT) {
      // The expiry of a field changes only the next deadline.
      return hash(visible.digest(), visible.nextMs(timeMs));
    }
    // The times distinguish a value from an equal earlier one.
    return Hashing.xxh3_64()
            .hashStream()
            .putInt(visible.type().number())
            .putByteArray(json(visible))
            .putLong(visible.endMs())
            .putLong(lastWriteMs)
            .putLong(
                visible.writers().stream().mapToLong(visible.writeTimes()::get).sum())
            .getAsLong()
        | 1;
  }

  private static long lastWriteMs(Crdt<?> state) {
    return state.writeTimes().toMap().values().stream().reduce(WriteTimes.UNKNOWN, Math::max);
  }

  private static byte[] json(Crdt<?> visible) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      ReadableValue.write(visible, json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to memory", e);
    }
    return bytes.toByteArray();
  }

  private static long hash(long one, long other) {
    return Hashing.xxh3_64().hashLongLongToLong(one, other) | 1;
  }
}
