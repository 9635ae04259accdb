package io.miso.node.storage.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes that a {@link KeyValueStore} applies atomically and in order. A batch may be written again. Not thread-safe. */
public final class Batch {

  /** Receives the changes of a batch. */
  public interface Target {
    void put(byte[] key, byte[] value) throws IOException;

    void delete(byte[] key) throws IOException;

    /** Deletes from {@code from}, inclusive, to the greater key {@code to}, exclusive. */
    void deleteRange(byte[] from, byte[] to) throws IOException;
  }

  /**
   * @param value null for a deletion
   * @param to the end of a deleted range; null for one key
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Change(byte[] key, byte @Nullable [] value, byte @Nullable [] to) {}

  /** Sorting a smaller batch saves less than it costs. */
  private static final int MIN_SORTED = 256;

  private final List<Change> changes = new ArrayList<>();
  private long bytes;

  public Batch put(byte[] key, byte[] value) {
    requireKey(key);
    return add(new Change(key, value, null), key.length + (long) value.length);
  }

  public Batch delete(byte[] key) {
    requireKey(key);
    return add(new Change(key, null, null), key.length);
  }

  /**
   * Deletes all keys of a range. Use it for large ranges, and not in every batch: thousands of range deletions slow down RocksDB's reads.
   *
   * @throws IllegalArgumentException if the range has no upper bound
   */
  public Batch deleteRange(KeyRange range) {
    byte[] from = range.from();
    byte[] to = range.to();
    if (to == null) {
      throw new IllegalArgumentException("cannot delete a range without an upper bound: " + range);
    }
    return range.isEmpty() ? this : add(new Change(from, null, to), from.length + (long) to.length);
  }

  void addAll(Batch later) {
    changes.addAll(later.changes);
    bytes += later.bytes;
  }

  /** Returns the key of the last change. The batch must not be empty. */
  byte[] lastKey() {
    return changes.get(changes.size() - 1).key();
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /** Returns the total length of the keys and values. */
  public long bytes() {
    return bytes;
  }

  public void applyTo(Target target) throws IOException {
    apply(changes, target);
  }

  /** Has the same effect as {@link #applyTo}, but passes a large batch in the order of its keys, which a store inserts faster. */
  void applyInKeyOrder(Target target) throws IOException {
    if (changes.size() < MIN_SORTED || changes.stream().anyMatch(change -> change.to() != null)) {
      applyTo(target);
      return;
    }
    List<Change> sorted = new ArrayList<>(changes);
    // The sort is stable, so the changes of one key keep their order.
    sorted.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
    apply(sorted, target);
  }

  private static void apply(List<Change> changes, Target target) throws IOException {
    for (Change change : changes) {
      byte[] value = change.value();
      byte[] to = change.to();
      if (value != null) {
        target.put(change.key(), value);
      } else if (to != null) {
        target.deleteRange(change.key(), to);
      } else {
        target.delete(change.key());
      }
    }
  }

  private Batch add(Change change, long length) {
    changes.add(change);
    bytes += length;
    return this;
  }

  private static void requireKey(byte[] key) {
    if (key.length == 0) {
      throw new IllegalArgumentException("a key must not be empty");
    }
  }
}
