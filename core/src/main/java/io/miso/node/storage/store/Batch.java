package io.miso.node.storage.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Changes that a {@link KeyValueStore} applies atomically and in order. A batch may be written again. Not thread-safe. */
public final class Batch {

  /** Receives the changes of a batch. */
  public interface Target {
    void put(byte[] key, byte[] value) throws IOException;

    void delete(byte[] key) throws IOException;

    /** Deletes from {@code from}, inclusive, to the greater key {@code to}, exclusive. */
    void deleteRange(byte[] from, byte[] to) throws IOException;
  }

  private interface Change {
    void applyTo(Target target) throws IOException;
  }

  private final List<Change> changes = new ArrayList<>();
  private long bytes;

  public Batch put(byte[] key, byte[] value) {
    requireKey(key);
    return add(target -> target.put(key, value), key.length + (long) value.length);
  }

  public Batch delete(byte[] key) {
    requireKey(key);
    return add(target -> target.delete(key), key.length);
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
    return range.isEmpty()
        ? this
        : add(target -> target.deleteRange(from, to), from.length + (long) to.length);
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /** Returns the total length of the keys and values. */
  public long bytes() {
    return bytes;
  }

  public void applyTo(Target target) throws IOException {
    for (Change change : changes) {
      change.applyTo(target);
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
