package io.miso.node.query;

import io.miso.crdt.Value;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The first documents of an order, among those that are offered in any order. Invariant: it has each offered document below its ceiling. */
final class FirstRows {
  /** @param value null if the caller needs only the id */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Row(byte[] sortKey, String objectId, @Nullable Value value) {
    long bytes() {
      return sortKey.length + objectId.length() + (value == null ? 0 : value.weight());
    }
  }

  private final int maxRows;
  private final long maxBytes;
  private final Consumer<String> changed;
  private final NavigableMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<String, Row> byId = new HashMap<>();
  private long bytes;

  /** The lowest sort key that was excluded; null if none was. */
  private byte @Nullable [] ceiling;

  /**
   * Creates an instance without rows.
   *
   * @param maxBytes the first row stays even if it is larger
   * @param changed receives the id of a row after it was added, replaced or removed
   */
  FirstRows(int maxRows, long maxBytes, Consumer<String> changed) {
    this.changed = changed;
    this.maxRows = maxRows;
    this.maxBytes = maxBytes;
  }

  /** Returns true if a sort key has no place among the rows. The ceiling is then at most that key. */
  boolean excludes(byte[] sortKey) {
    if (ceiling != null && Arrays.compareUnsigned(sortKey, ceiling) >= 0) {
      return true;
    }
    boolean isBeyond = isFull() && Arrays.compareUnsigned(sortKey, rows.lastKey()) > 0;
    if (isBeyond) {
      ceiling = sortKey;
    }
    return isBeyond;
  }

  /** Adds a document in place of an earlier version. */
  void offer(Row row) {
    // The listener must not take a replacement for a removal.
    boolean wasPresent = takeOut(row.objectId());
    if (excludes(row.sortKey())) {
      if (wasPresent) {
        changed.accept(row.objectId());
      }
      return;
    }
    rows.put(row.sortKey(), row);
    byId.put(row.objectId(), row);
    bytes += row.bytes();
    changed.accept(row.objectId());
    while (rows.size() > maxRows || (bytes > maxBytes && rows.size() > 1)) {
      ceiling = rows.lastKey();
      remove(rows.lastEntry().getValue().objectId());
    }
  }

  void remove(String objectId) {
    if (takeOut(objectId)) {
      changed.accept(objectId);
    }
  }

  private boolean takeOut(String objectId) {
    Row removed = byId.remove(objectId);
    if (removed != null) {
      rows.remove(removed.sortKey());
      bytes -= removed.bytes();
    }
    return removed != null;
  }

  boolean isFull() {
    return rows.size() >= maxRows;
  }

  @Nullable
  Row find(String objectId) {
    return byId.get(objectId);
  }

  /** Returns the rows in their order. */
  Collection<Row> rows() {
    return rows.values();
  }

  long bytes() {
    return bytes;
  }

  byte @Nullable [] ceiling() {
    return ceiling;
  }

  /** Accepts all sort keys again. The caller must then offer the documents from the former ceiling on. */
  void removeCeiling() {
    ceiling = null;
  }
}
