package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The sorted names in memory of the objects that are being scanned. The first page of a scan builds an
 * object's index, and each page merges it with the names on disk. An unused index is discarded. Thread-safe, but
 * {@link #page} and {@link #discardUnused} must be called by one thread at a time.
 */
public final class NameIndex {
  private static final Comparator<String> ORDER = MergedCursor.ORDER;

  private static final class Index {
    private final SortedNames names = new SortedNames();
    private boolean used;
  }

  private final CrdtTable table;
  private final Map<ObjectKey, Index> indexes = new ConcurrentHashMap<>();

  NameIndex(CrdtTable table) {
    this.table = table;
  }

  /** Returns one page; see {@link io.miso.node.operation.NodeOperations#names}. May read the disk. */
  public NamePage page(ObjectKey object, String prefix, String after, int limit, long nowMs) {
    SortedNames names = indexOf(object).names;
    List<CrdtKey> found = new ArrayList<>();
    List<CrdtKey> hidden = new ArrayList<>();
    String last = after;
    String from = ORDER.compare(after, prefix) < 0 ? prefix : MergedCursor.after(after);
    while (true) {
      // Memory first, so that a name that is being evicted is in one of the two.
      NavigableSet<String> merged = new TreeSet<>(ORDER);
      names.copyTo(merged, from, limit + 1);
      merged.addAll(table.scans().storedNames(object, from, limit + 1));
      for (String name : merged.stream().limit(limit + 1L).toList()) {
        if (!name.startsWith(prefix)) {
          return new NamePage(found, Optional.empty(), hidden);
        }
        if (found.size() == limit) {
          return new NamePage(found, Optional.of(last), hidden);
        }
        last = name;
        List<CrdtKey> keys = table.scans().listedAndHidden(object, name, nowMs);
        if (!keys.isEmpty()) {
          found.add(keys.get(0));
          hidden.addAll(keys.subList(1, keys.size()));
        }
      }
      if (merged.size() <= limit) {
        if (names.isEmpty()) {
          indexes.remove(object);
        }
        return new NamePage(found, Optional.empty(), hidden);
      }
      from = MergedCursor.after(last);
    }
  }

  private Index indexOf(ObjectKey object) {
    Index index = indexes.get(object);
    if (index == null || index.names.isStale()) {
      Index built = new Index();
      // Registered first, so that it also receives the names that are created meanwhile.
      indexes.put(object, built);
      built.names.setSnapshot(table.scans().namesInMemory(object));
      index = built;
    }
    index.used = true;
    return index;
  }

  /** Discards the indexes that were not used since the previous call. */
  public void discardUnused() {
    indexes.values().removeIf(index -> !index.used);
    indexes.values().forEach(index -> index.used = false);
  }

  void add(CrdtKey key) {
    Index index = indexes.isEmpty() ? null : indexes.get(key.object());
    if (index != null) {
      index.names.add(key.name());
    }
  }

  void remove(CrdtKey key) {
    Index index = indexes.isEmpty() ? null : indexes.get(key.object());
    if (index != null) {
      index.names.remove(key.name());
    }
  }
}
