package io.miso.node.engine.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.operation.ObjectKey;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * One replica per name, in a hash table with linear probing. It needs a third of the memory of a
 * {@code ConcurrentHashMap}. One thread writes; any thread reads.
 *
 * <p>Invariant: an entry never moves within an array. Removal leaves a marker, and resizing fills a
 * new array, so a concurrent reader finds every entry that is present throughout its read.
 */
final class NameTable {
  private static final Hasher64 HASHER = Hashing.komihash5_0();
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final Object REMOVED = new Object();
  private static final int MIN_CAPACITY = 2;

  private volatile @Nullable Object[] slots = new Object[MIN_CAPACITY];

  private int size;

  /** Entries and markers. At most half of the slots are used. */
  private int used;

  /** Unlike {@link String#hashCode}, this has no collisions that are easy to construct. */
  static int hash(ObjectKey object, String name) {
    return (int) HASHER.hashCharsToLong(name) + object.objectId().hashCode();
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  @Nullable
  CrdtHandle get(String name, int hash) {
    @Nullable Object[] table = slots;
    int mask = table.length - 1;
    for (int index = hash & mask; ; index = (index + 1) & mask) {
      Object entry = read(table, index);
      if (entry == null) {
        return null;
      }
      if (entry instanceof CrdtHandle replica
          && replica.hashCode() == hash
          && replica.key().name().equals(name)) {
        return replica;
      }
    }
  }

  /** Adds a replica whose name is not present. */
  void add(CrdtHandle replica) {
    if (2 * (used + 1) > slots.length) {
      resize(size + 1);
    }
    used += insert(slots, replica) ? 1 : 0;
    size++;
  }

  /** Replaces an entry by another replica of the same name, or removes it if that is null. Does nothing if it is not present. */
  void replace(CrdtHandle replica, @Nullable CrdtHandle successor) {
    @Nullable Object[] table = slots;
    int mask = table.length - 1;
    for (int index = replica.hashCode() & mask;
        read(table, index) != null;
        index = (index + 1) & mask) {
      if (replica.equals(read(table, index))) {
        SLOT.setVolatile(table, index, successor == null ? REMOVED : successor);
        if (successor == null && --size < table.length / 16) {
          resize(size);
        }
        return;
      }
    }
  }

  /** Returns the entries. It may include some that are removed meanwhile, and miss some that are added. */
  Iterator<CrdtHandle> iterator() {
    @Nullable Object[] table = slots;
    return new Iterator<>() {
      private int index;
      private @Nullable CrdtHandle next;

      @Override
      public boolean hasNext() {
        while (next == null && index < table.length) {
          next = read(table, index++) instanceof CrdtHandle replica ? replica : null;
        }
        return next != null;
      }

      @Override
      public CrdtHandle next() {
        CrdtHandle found = hasNext() ? next : null;
        if (found == null) {
          throw new NoSuchElementException();
        }
        next = null;
        return found;
      }
    };
  }

  /** Leaves at least an eighth of the slots for additions before the next resize, so their cost is amortised. */
  private void resize(int entries) {
    int capacity = MIN_CAPACITY;
    while (3L * capacity < 8L * entries) {
      capacity *= 2;
    }
    @Nullable Object[] table = new Object[capacity];
    iterator().forEachRemaining(replica -> insert(table, replica));
    used = size;
    slots = table;
  }

  /** Returns true if the replica took an empty slot rather than a marker's. */
  private static boolean insert(@Nullable Object[] table, CrdtHandle replica) {
    int mask = table.length - 1;
    int index = replica.hashCode() & mask;
    while (read(table, index) instanceof CrdtHandle) {
      index = (index + 1) & mask;
    }
    return SLOT.getAndSet(table, index, replica) == null;
  }

  /** Reads with acquire semantics, in a form that the compiler inlines more readily than a {@link VarHandle}. */
  private static @Nullable Object read(@Nullable Object[] table, int index) {
    Object entry = table[index];
    VarHandle.acquireFence();
    return entry;
  }
}
