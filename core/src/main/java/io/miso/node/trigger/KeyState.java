package io.miso.node.trigger;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.VisibleWrites;
import io.miso.crdt.WriteTimes;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.ByteStrings;
import io.miso.node.inspection.ReadableValue;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The visible state of a key that is not a log.
 *
 * @param value null if the key was deleted or has expired
 * @param fingerprint differs after each visible change; never 0. It ignores deleted writes, because only some nodes may still have had their tombstone when the key was written again.
 * @param expiredMs the deadline at which the key has expired; {@link Deadlines#NEVER} if there is none, or if it is unknown
 * @param hashedJson the value's JSON, if the fingerprint needed it
 */
record KeyState(
    @Nullable Crdt<?> value,
    boolean hasExpired,
    long fingerprint,
    long expiredMs,
    @Nullable ByteString hashedJson) {
  /** The state of a key that expired so long ago that nothing identifies its writes. */
  static final KeyState PURGED = new KeyState(null, true, 2);

  /** A larger value is identified by its writes, because rendering it at each read would take too long. */
  private static final long MAX_HASHED_WEIGHT = 1 << 20;

  /** Comparing a larger collection with its receipt would stall all triggers. */
  private static final long MAX_CONTENT_WEIGHT = 32 << 20;

  KeyState(@Nullable Crdt<?> value, boolean hasExpired, long fingerprint) {
    this(value, hasExpired, fingerprint, Deadlines.NEVER, null);
  }

  /** Returns null if the key has no replica. */
  static @Nullable KeyState of(List<Published> replicas, long timeMs) {
    long tombstones = 0;
    long lastWriteMs = WriteTimes.UNKNOWN;
    boolean hasExpired = false;
    long expiredMs = Deadlines.NEVER;
    for (Published replica : replicas) {
      Crdt<?> state = replica.state();
      Crdt<?> visible = state.at(timeMs);
      if (visible.isLive()) {
        return ofValue(visible, timeMs);
      }
      tombstones += state.isEmpty() ? 0 : digestOf(state);
      lastWriteMs = Math.max(lastWriteMs, lastWriteMs(state));
      if (state.expires() && state.asOf(0).isLive()) {
        hasExpired = true;
        expiredMs = Math.min(expiredMs, state.endMs());
      }
    }
    if (tombstones == 0) {
      return replicas.isEmpty() ? null : PURGED;
    }
    long fingerprint = hash(lastWriteMs == WriteTimes.UNKNOWN ? tombstones : lastWriteMs, 0);
    return new KeyState(null, hasExpired, fingerprint, expiredMs, null);
  }

  static KeyState ofValue(Crdt<?> visible, long timeMs) {
    long lastWriteMs = lastWriteMs(visible);
    if (lastWriteMs == WriteTimes.UNKNOWN) {
      // The expiry of a field changes only the next deadline.
      return new KeyState(visible, false, hash(digestOf(visible), visible.nextMs(timeMs)));
    }
    if (visible.weight() > MAX_HASHED_WEIGHT) {
      VisibleWrites writes = VisibleWrites.of(visible);
      if (writes.weight() > MAX_HASHED_WEIGHT) {
        return new KeyState(
            visible, false, hash(writes.digest(), hash(visible.endMs(), lastWriteMs)));
      }
    }
    byte[] json = render(visible);
    // The times distinguish a value from an equal earlier one.
    long fingerprint = Hashing.xxh3_64()
            .hashStream()
            .putInt(visible.type().number())
            .putByteArray(json)
            .putLong(visible.endMs())
            .putLong(lastWriteMs)
            .putLong(
                visible.writers().stream().mapToLong(visible.writeTimes()::get).sum())
            .getAsLong()
        | 1;
    return new KeyState(
        visible, false, fingerprint, Deadlines.NEVER, UnsafeByteOperations.unsafeWrap(json));
  }

  /** Returns a hash of the value and its expiry time, or 0 if there is no value or a huge one. */
  long content(long salt) {
    if (value == null || value.weight() > MAX_CONTENT_WEIGHT) {
      return 0;
    }
    HashStream64 hash =
        Hashing.xxh3_64().hashStream().putLong(salt).putInt(value.type().number());
    if (hashedJson == null) {
      ByteStrings.json(json -> ReadableValue.write(value, json), into(hash));
    } else {
      hash.putBytes(hashedJson.toByteArray());
    }
    return hash.putLong(value.endMs()).getAsLong() | 1;
  }

  /** Returns the weight that {@link #content} reads. */
  long contentWeight() {
    return value == null || value.weight() > MAX_CONTENT_WEIGHT ? 0 : value.weight();
  }

  private static OutputStream into(HashStream64 hash) {
    return new OutputStream() {
      @Override
      public void write(int oneByte) {
        hash.putByte((byte) oneByte);
      }

      @Override
      public void write(byte[] bytes, int offset, int count) {
        hash.putBytes(bytes, offset, count);
      }
    };
  }

  /** A bounded counter has no write times. Its live generations identify it, or the last one if all are deleted. */
  static long digestOf(Crdt<?> state) {
    if (!(state instanceof BoundedCounter counter)) {
      return state.digest();
    }
    List<BoundedCounter> generations = counter.beginnings();
    return generations.stream()
        .filter(BoundedCounter::isLive)
        .reduce((one, other) -> one.join(other))
        .orElse(generations.get(generations.size() - 1))
        .digest();
  }

  private static long lastWriteMs(Crdt<?> state) {
    return state.writeTimes().toMap().values().stream().reduce(WriteTimes.UNKNOWN, Math::max);
  }

  private static byte[] render(Crdt<?> visible) {
    return ByteStrings.json(json -> ReadableValue.write(visible, json));
  }

  private static long hash(long one, long other) {
    return Hashing.xxh3_64().hashLongLongToLong(one, other) | 1;
  }
}
