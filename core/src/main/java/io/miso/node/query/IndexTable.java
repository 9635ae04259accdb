package io.miso.node.query;

import io.miso.node.storage.IndexStore;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The sorted rows of one function's indexes: recent changes in memory, above the rows on disk. Without storage, all rows stay in memory. Values are not empty. */
final class IndexTable {
  private static final byte[] DELETED = {};

  /** The heap of a row in a map, without its key and value. */
  private static final int ROW_BYTES = 80;

  private final IndexStore.@Nullable Rows disk;
  private final List<KeyRange> deletedRanges = new ArrayList<>();
  private NavigableMap<byte[], byte[]> open = newMap();
  private long openBytes;

  /** The changes that are being written. Reads use them until the disk has them. */
  private NavigableMap<byte[], byte[]> closed = newMap();

  IndexTable(IndexStore.@Nullable Rows disk) {
    this.disk = disk;
  }

  /** Returns the heap of the changes that wait for {@link #close}. */
  long unsavedBytes() {
    return disk == null ? 0 : openBytes;
  }

  boolean isSaved() {
    return disk == null || (open.isEmpty() && closed.isEmpty() && deletedRanges.isEmpty());
  }

  byte @Nullable [] get(byte[] key) {
    byte[] value = open.getOrDefault(key, closed.get(key));
    if (value == null) {
      return disk == null ? null : disk.get(key);
    }
    return value.length == 0 ? null : value;
  }

  void put(byte[] key, byte[] value) {
    if (open.put(key, value) == null) {
      openBytes += ROW_BYTES + key.length + value.length;
    }
  }

  void delete(byte[] key) {
    if (disk == null) {
      open.remove(key);
    } else {
      put(key, DELETED);
    }
  }

  /** Deletes rows that are never read or written again. */
  void discard(KeyRange range) {
    within(open, range).clear();
    if (disk != null) {
      deletedRanges.add(range);
    }
  }

  /** Returns about {@code max} first rows of a range. There may be none although the range has more. */
  Scans.Page page(KeyRange range, int max) {
    NavigableMap<byte[], byte[]> rows = newMap();
    KeyRange rest = null;
    // The newest layer comes last. Each may end the page earlier than those before it.
    for (Scans.Page layer : List.of(
        disk == null ? new Scans.Page(List.of(), null) : disk.page(range, max),
        page(closed, range, max),
        page(open, range, max))) {
      layer.entries().forEach(row -> rows.put(row.getKey(), row.getValue()));
      KeyRange unread = layer.rest();
      if (unread != null
          && (rest == null || Arrays.compareUnsigned(unread.from(), rest.from()) < 0)) {
        rest = unread;
      }
    }
    Map<byte[], byte[]> complete = rest == null ? rows : rows.headMap(rest.from());
    return new Scans.Page(
        complete.entrySet().stream().filter(row -> row.getValue().length > 0).toList(), rest);
  }

  /** Returns the changes so far as a batch. They stay in memory until {@link #saved}. */
  Batch close() {
    assert closed.isEmpty() : "two batches of index rows are written at once";
    closed = open;
    open = newMap();
    openBytes = 0;
    Batch batch = new Batch();
    closed.forEach((key, value) -> {
      if (value.length == 0) {
        batch.delete(key);
      } else {
        batch.put(key, value);
      }
    });
    deletedRanges.forEach(batch::deleteRange);
    deletedRanges.clear();
    return batch;
  }

  void saved() {
    closed = newMap();
  }

  private static Scans.Page page(NavigableMap<byte[], byte[]> layer, KeyRange range, int max) {
    List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
    for (Map.Entry<byte[], byte[]> row : within(layer, range).entrySet()) {
      if (rows.size() == max) {
        return new Scans.Page(rows, KeyRange.of(row.getKey(), range.to()));
      }
      rows.add(row);
    }
    return new Scans.Page(rows, null);
  }

  private static Map<byte[], byte[]> within(NavigableMap<byte[], byte[]> layer, KeyRange range) {
    return range.isEmpty()
        ? newMap()
        : layer.subMap(range.from(), Objects.requireNonNull(range.to()));
  }

  private static NavigableMap<byte[], byte[]> newMap() {
    return new TreeMap<>(Arrays::compareUnsigned);
  }
}
