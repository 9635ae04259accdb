package io.miso.node.engine.tombstone;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaRecord;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The latest tombstones by key, in a ring of arrays. A map would add five objects to each, which live just long enough to be promoted. Not thread-safe.
 *
 * <p>Entries are numbered from 1, and each names the previous one with the same bucket. A chain ends at the first number that has left the ring, so a removal unlinks nothing.
 */
final class TombstoneRing {
  private final long[] newestOfBucket;
  private final long[] previous;
  private final long[] untilMs;
  private final BitSet local = new BitSet();

  /** An {@link ObjectKey} if the version is a record, which has the rest of the key, and otherwise a {@link CrdtKey}. */
  private final @Nullable Object[] keys;

  /** A record {@linkplain ReplicaRecord#atRest at rest}, or another {@link Published}. */
  private final @Nullable Object[] versions;

  private long oldest = 1;
  private long next = 1;

  TombstoneRing(int capacity) {
    newestOfBucket = new long[capacity];
    previous = new long[capacity];
    untilMs = new long[capacity];
    keys = new Object[capacity];
    versions = new Object[capacity];
  }

  /** Adds a key that is not present. A full ring loses its oldest entry. The times must not decrease. */
  void add(CrdtKey key, Published version, long endMs, boolean isLocal) {
    oldest = Math.max(oldest, next + 1 - keys.length);
    int slot = slotOf(next);
    int bucket = bucketOf(key);
    keys[slot] = version instanceof ReplicaRecord ? key.object() : key;
    versions[slot] = version instanceof ReplicaRecord record ? record.atRest() : version;
    untilMs[slot] = endMs;
    local.set(slot, isLocal);
    previous[slot] = newestOfBucket[bucket];
    newestOfBucket[bucket] = next++;
  }

  /** Returns null unless the key has an entry that lasts beyond a time. */
  @Nullable
  Published get(CrdtKey key, long timeMs) {
    int slot = find(key);
    if (slot < 0 || untilMs[slot] <= timeMs) {
      return null;
    }
    Object version = requireNonNull(versions[slot]);
    return version instanceof Published whole ? whole : ReplicaRecord.from(version);
  }

  /** Returns true if the key has an entry that is not local. */
  boolean isShared(CrdtKey key) {
    int slot = find(key);
    return slot >= 0 && !local.get(slot);
  }

  void remove(CrdtKey key) {
    int slot = find(key);
    if (slot >= 0) {
      clear(slot);
    }
  }

  void removeEnded(long nowMs) {
    while (oldest < next && untilMs[slotOf(oldest)] <= nowMs) {
      clear(slotOf(oldest++));
    }
  }

  private void clear(int slot) {
    keys[slot] = null;
    versions[slot] = null;
  }

  /** Returns the slot of a key, or -1. */
  private int find(CrdtKey key) {
    for (long number = newestOfBucket[bucketOf(key)];
        number >= oldest;
        number = previous[slotOf(number)]) {
      if (hasKey(slotOf(number), key)) {
        return slotOf(number);
      }
    }
    return -1;
  }

  private boolean hasKey(int slot, CrdtKey key) {
    if (!key.object().equals(keys[slot])) {
      return key.equals(keys[slot]);
    }
    byte[] record = ReplicaRecord.bytesOf(requireNonNull(versions[slot]));
    return ReplicaRecord.type(record) == key.type() && ReplicaRecord.hasName(record, key.name());
  }

  private int slotOf(long number) {
    return (int) (number % keys.length);
  }

  private int bucketOf(CrdtKey key) {
    return Math.floorMod(KeyHash.of(key), newestOfBucket.length);
  }
}
