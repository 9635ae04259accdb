package io.miso.node.engine;

import io.miso.node.operation.ObjectKey;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache of a shard's objects. A lookup in a map follows more references, and the
 * {@link Prefetcher} cannot make those loads overlap.
 */
final class RecentObjects {

  private static final int SLOTS_PER_OBJECT = 8;
  private static final int MAX_SLOTS = 1 << 20;

  private @Nullable ObjectCore[] slots = new ObjectCore[SLOTS_PER_OBJECT];
  private int objects;

  static int hash(ObjectKey key) {
    return (31 * key.function().hashCode() + key.objectId().hashCode()) * 0x9E3779B9;
  }

  /** Returns the object in a key's slot, which may have another key, without reading it. */
  @Nullable
  ObjectCore candidate(int hash) {
    return slots[index(hash)];
  }

  /** Returns null if the object is not cached. */
  @Nullable
  ObjectCore get(ObjectKey key) {
    ObjectCore object = candidate(hash(key));
    return object != null
            && object.key().objectId().equals(key.objectId())
            && object.function.name.equals(key.function())
        ? object
        : null;
  }

  void put(ObjectCore object) {
    slots[index(hash(object.key()))] = object;
  }

  /** Counts a new object of the shard. Growing empties the cache. */
  void opened() {
    if (++objects > slots.length / SLOTS_PER_OBJECT && slots.length < MAX_SLOTS) {
      slots = new ObjectCore[2 * slots.length];
    }
  }

  void removed(ObjectCore object) {
    objects--;
    slots[index(hash(object.key()))] = null;
  }

  /** Takes the high bits, which the multiplication has mixed best. */
  private int index(int hash) {
    return hash >>> Integer.numberOfLeadingZeros(slots.length - 1);
  }
}
