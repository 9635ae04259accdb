package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of cells with a hash table by key. Each entry replaces the earlier entries of its key.
 *
 * <p>Entries never change, so a prefix of the log is an immutable value, and the methods take the length of the prefix that the caller may see.
 * Only one caller can extend a prefix. Thread-safe, without locks.
 */
final class CellLog {

  static final int MAX_CAPACITY = 1 << 19;

  /** Clients can choose keys with equal hashes. The log refuses a key that needs more probes. */
  private static final int MAX_PROBES = 64;

  // A bucket has the position of its key's last entry plus 1, below some bits of the key's hash.
  private static final int POSITION_MASK = 2 * MAX_CAPACITY - 1;

  /** Matches no bucket, because a tag has none of the position's bits. A probe for it finds an empty bucket, and reads no cell. */
  private static final int NO_TAG = POSITION_MASK;

  private final Live<?>[] cells;
  private final long[] hashes;

  /** The cell that each entry replaces, which may be from before the log; null for a new key. */
  private final @Nullable Live<?>[] replaced;

  /** The position of the previous entry with the same key, or -1. */
  private final int[] previous;

  private final AtomicIntegerArray buckets;
  private final AtomicInteger size = new AtomicInteger();

  CellLog(int capacity) {
    this.cells = new Live<?>[capacity];
    this.replaced = new Live<?>[capacity];
    this.hashes = new long[capacity];
    this.previous = new int[capacity];
    this.buckets = new AtomicIntegerArray(Integer.highestOneBit(3 * capacity));
  }

  int capacity() {
    return cells.length;
  }

  /** Returns the cell at a position. */
  @SuppressWarnings("unchecked") // only such cells are appended
  Live<Cell> cell(int position) {
    return (Live<Cell>) cells[position];
  }

  /** Returns the position of a key's last entry within a prefix, or -1. */
  int find(long hash, Value key, int length) {
    int bucket = bucketOf(hash, key);
    int position = bucket < 0 ? -1 : positionIn(buckets.getAcquire(bucket));
    // A writer may have taken the empty bucket for another key.
    if (position >= length && !hasKey(position, key)) {
      return -1;
    }
    while (position >= length) {
      position = previous[position];
    }
    return position;
  }

  /** Returns the position that probably has a key's last entry, or -1. It reads no cell, and serves prefetching. */
  int guess(long hash) {
    int bucket = bucketOf(hash, null);
    return bucket < 0 ? -1 : positionIn(buckets.getAcquire(bucket));
  }

  /** Returns the bucket of a key, or else the empty bucket for it, or else -1. A null key matches all keys with a similar hash. */
  private int bucketOf(long hash, @Nullable Value key) {
    return probe(hash, tagOf(hash), key);
  }

  private int probe(long hash, int tag, @Nullable Value key) {
    int mask = buckets.length() - 1;
    for (int probe = 0; probe < MAX_PROBES; probe++) {
      int bucket = ((int) hash + probe) & mask;
      int content = buckets.getAcquire(bucket);
      if (content == 0
          || ((content & ~POSITION_MASK) == tag
              && (key == null || hasKey(positionIn(content), key)))) {
        return bucket;
      }
    }
    return -1;
  }

  @SuppressWarnings("ReferenceEquality") // the same instance needs no comparison
  private boolean hasKey(int position, Value key) {
    Value stored = cell(position).write().key();
    return stored == key || stored.equals(key);
  }

  private static int tagOf(long hash) {
    return (int) (hash >>> Integer.SIZE) & ~POSITION_MASK;
  }

  private static int positionIn(int content) {
    return (content & POSITION_MASK) - 1;
  }

  /** Extends a prefix by one entry. Returns false if the log is full, or is already longer than the prefix, or refuses the key. */
  boolean append(int length, long hash, @Nullable Live<Cell> before, Live<Cell> cell) {
    int bucket = length < capacity() ? bucketOf(hash, cell.write().key()) : -1;
    if (bucket < 0 || !size.compareAndSet(length, length + 1)) {
      return false;
    }
    put(length, bucket, hash, before, cell);
    return true;
  }

  private void put(int position, int bucket, long hash, @Nullable Live<?> before, Live<?> cell) {
    cells[position] = cell;
    replaced[position] = before;
    hashes[position] = hash;
    previous[position] = positionIn(buckets.getPlain(bucket));
    buckets.setRelease(bucket, tagOf(hash) | (position + 1));
  }

  /** Returns the positions in a range whose entries no later entry in that range replaces. */
  private BitSet current(int from, int to) {
    BitSet current = new BitSet(to);
    current.set(from, to);
    for (int position = from; position < to; position++) {
      if (previous[position] >= from) {
        current.clear(previous[position]);
      }
    }
    return current;
  }

  /** Returns the last cell of each key in a range, in the order of the log. */
  List<Live<Cell>> added(int from, int to) {
    List<Live<Cell>> added = new ArrayList<>(to - from);
    current(from, to).stream().forEach(position -> added.add(cell(position)));
    return added;
  }

  /** Like {@link #added}, with the hashes of the keys. */
  List<Slot> slots(int from, int to) {
    List<Slot> slots = new ArrayList<>(to - from);
    current(from, to).stream().forEach(at -> slots.add(Slot.of(hashes[at], cell(at))));
    return slots;
  }

  /** Returns the cells from before a range that its entries replace. */
  @SuppressWarnings("unchecked") // only such cells are appended
  List<Live<Cell>> removed(int from, int to) {
    List<Live<Cell>> removed = new ArrayList<>(to - from);
    for (int position = from; position < to; position++) {
      if (previous[position] < from && replaced[position] != null) {
        removed.add((Live<Cell>) replaced[position]);
      }
    }
    return removed;
  }

  /** Returns the number of distinct keys in a full log. */
  int keyCount() {
    return (int) Arrays.stream(previous).filter(position -> position < 0).count();
  }

  /** Returns a copy of a full log with only the last entry of each key, or null if the copy refuses a key. */
  @Nullable
  CellLog compacted(int capacity) {
    int[] first = new int[capacity()];
    Arrays.setAll(first, at -> previous[at] < 0 ? at : first[previous[at]]);
    BitSet current = current(0, capacity());
    CellLog copy = new CellLog(capacity);
    int length = 0;
    for (int at = current.nextSetBit(0); at >= 0; at = current.nextSetBit(at + 1)) {
      int bucket = copy.probe(hashes[at], NO_TAG, null);
      if (bucket < 0) {
        return null;
      }
      copy.put(length++, bucket, hashes[at], replaced[first[at]], cells[at]);
    }
    copy.size.set(length);
    return copy;
  }
}
