package io.miso.node.engine.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.operation.ObjectKey;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * One entry per name, in a hash table with linear probing. It needs a third of the memory of a {@code ConcurrentHashMap}. A large table is split into child
 * tables by the leading bits of the hash, so no resize takes a time that grows with the number of names. One thread writes; any thread reads.
 *
 * <p>Invariant: an entry never moves within an array. Removal leaves a marker, and resizing or splitting fills new arrays, so a concurrent reader finds every
 * entry that is present throughout its read.
 */
final class NameTable<E extends Named> {

  private static final Hasher64 HASHER = Hashing.komihash5_0();
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final Object REMOVED = new Object();
  private static final int MIN_CAPACITY = 2;

  /** A table that needs more slots is split. */
  private static final int MAX_CAPACITY = 1 << 14;

  private static final int CHILD_BITS = 6;

  /** A table at this depth has no bits of the hash left to be split by. */
  private static final int MAX_DEPTH = 3;

  /** The entries, or a {@code NameTable[]} of children. */
  private volatile @Nullable Object[] slots = new Object[MIN_CAPACITY];

  /** Includes the entries of the children. */
  private int size;

  /** Entries and markers. At most half of the slots are used. */
  private int used;

  /** Unlike {@link String#hashCode}, this has no collisions that are easy to construct. */
  static int hash(ObjectKey object, String name) {
    return hash(hashOfId(object.objectId()), name);
  }

  static int hashOfId(String objectId) {
    return (int) HASHER.hashCharsToLong(objectId);
  }

  static int hash(int ofObject, String name) {
    return (int) HASHER.hashCharsToLong(name) + ofObject;
  }

  @SuppressWarnings("unchecked") // a table has entries of one type
  private E cast(Named entry) {
    return (E) entry;
  }

  @SuppressWarnings("unchecked") // children have their parent's type
  private NameTable<E> child(NameTable<?>[] children, int hash, int depth) {
    return (NameTable<E>) children[(hash << (CHILD_BITS * depth)) >>> (Integer.SIZE - CHILD_BITS)];
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  @Nullable
  E get(String name, int hash) {
    @Nullable Object[] table = slots;
    for (int depth = 0; table instanceof NameTable<?>[] children; depth++) {
      table = child(children, hash, depth).slots;
    }
    int mask = table.length - 1;
    for (int index = hash & mask; ; index = (index + 1) & mask) {
      Object entry = read(table, index);
      if (entry == null) {
        return null;
      }
      if (entry instanceof Named found && found.hashCode() == hash && found.hasName(name)) {
        return cast(found);
      }
    }
  }

  /** Adds an entry that is not present. If several have one name, {@link #get} finds any of them. */
  void add(E entry) {
    add(entry, 0);
  }

  private void add(E entry, int depth) {
    if (!(slots instanceof NameTable<?>[]) && 2 * (used + 1) > slots.length) {
      if (capacityFor(size + 1) > MAX_CAPACITY && depth < MAX_DEPTH) {
        split(depth);
      } else {
        resize(size + 1);
      }
    }
    if (slots instanceof NameTable<?>[] children) {
      child(children, entry.hashCode(), depth).add(entry, depth + 1);
    } else {
      used += SLOT.getAndSet(slots, freeSlot(slots, entry), entry) == null ? 1 : 0;
    }
    size++;
  }

  /** Replaces an entry by another one of the same name, or removes it if that is null. Does nothing if it is not present. */
  void replace(E entry, @Nullable E successor) {
    var unused = replace(entry, successor, 0);
  }

  /** Returns false if the entry is not present. */
  private boolean replace(E entry, @Nullable E successor, int depth) {
    @Nullable Object[] table = slots;
    boolean isPresent = table instanceof NameTable<?>[] children
        ? child(children, entry.hashCode(), depth).replace(entry, successor, depth + 1)
        : overwrite(table, entry, successor == null ? REMOVED : successor);
    // Children are merged at about the size at which they would shrink themselves.
    if (isPresent
        && successor == null
        && --size < (table instanceof NameTable<?>[] ? MAX_CAPACITY : table.length) / 16) {
      resize(size);
    }
    return isPresent;
  }

  private static boolean overwrite(@Nullable Object[] table, Named entry, Object content) {
    int mask = table.length - 1;
    for (int index = entry.hashCode() & mask;
        read(table, index) != null;
        index = (index + 1) & mask) {
      if (entry.equals(read(table, index))) {
        SLOT.setVolatile(table, index, content);
        return true;
      }
    }
    return false;
  }

  /** Returns the entries. It may include some that are removed meanwhile, and miss some that are added. */
  Iterator<E> iterator() {
    return new Entries(slots);
  }

  private final class Entries implements Iterator<E> {
    /** Null unless the table has children. */
    private @Nullable Deque<NameTable<?>> unvisited;

    private @Nullable Object[] table = {};
    private int index;
    private @Nullable E next;

    private Entries(@Nullable Object[] root) {
      enter(root);
    }

    private void enter(@Nullable Object[] slots) {
      if (slots instanceof NameTable<?>[] children) {
        unvisited = unvisited == null ? new ArrayDeque<>() : unvisited;
        unvisited.addAll(Arrays.asList(children));
      } else {
        table = slots;
        index = 0;
      }
    }

    @Override
    public boolean hasNext() {
      while (next == null) {
        if (index < table.length) {
          next = read(table, index++) instanceof Named found ? cast(found) : null;
        } else if (unvisited != null && !unvisited.isEmpty()) {
          enter(unvisited.removeLast().slots);
        } else {
          return false;
        }
      }
      return true;
    }

    @Override
    public E next() {
      E found = hasNext() ? next : null;
      if (found == null) {
        throw new NoSuchElementException();
      }
      next = null;
      return found;
    }
  }

  /** Leaves at least an eighth of the slots for additions before the next resize, so their cost is amortised. */
  private static int capacityFor(int entries) {
    int capacity = MIN_CAPACITY;
    while (3L * capacity < 8L * entries) {
      capacity *= 2;
    }
    return capacity;
  }

  private void resize(int entries) {
    @Nullable Object[] table = new Object[capacityFor(entries)];
    for (Entries all = new Entries(slots); all.hasNext(); ) {
      E entry = all.next();
      table[freeSlot(table, entry)] = entry;
    }
    used = size;
    slots = table;
  }

  private void split(int depth) {
    NameTable<?>[] children = new NameTable<?>[1 << CHILD_BITS];
    Arrays.setAll(children, index -> new NameTable<E>());
    iterator()
        .forEachRemaining(entry -> child(children, entry.hashCode(), depth).add(entry, depth + 1));
    slots = children;
  }

  /** Returns the index of a slot that is empty or has a marker. */
  private static int freeSlot(@Nullable Object[] table, Named entry) {
    int mask = table.length - 1;
    int index = entry.hashCode() & mask;
    while (isEntry(table[index])) {
      index = (index + 1) & mask;
    }
    return index;
  }

  /** Unlike a check of the class, this does not load the entry from memory. */
  private static boolean isEntry(@Nullable Object slot) {
    return slot != null && slot != REMOVED;
  }

  /** Reads with acquire semantics, in a form that the compiler inlines more readily than a {@link VarHandle}. */
  private static @Nullable Object read(@Nullable Object[] table, int index) {
    Object entry = table[index];
    VarHandle.acquireFence();
    return entry;
  }
}
