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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Sorted names of the objects that are being scanned. The first page of a scan builds an object's
 * index, and later pages cost only their own size. An unused index is discarded. Thread-safe, but
 * {@link #page} and {@link #discardUnused} must be called by one thread at a time.
 */
public final class NameIndex {
  /** Code point order, which is also the order of UTF-8 bytes. */
  private static final Comparator<String> ORDER = (one, other) -> {
    int length = Math.min(one.length(), other.length());
    for (int i = 0; i < length; i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return one.length() - other.length();
  };

  private static final class Index {
    private final NavigableSet<String> names = new ConcurrentSkipListSet<>(ORDER);
    private boolean used;
  }

  private final CrdtTable table;
  private final Map<ObjectKey, Index> indexes = new ConcurrentHashMap<>();

  NameIndex(CrdtTable table) {
    this.table = table;
  }

  /** Returns one page; see {@link io.miso.node.operation.NodeOperations#names}. May read the disk. */
  public NamePage page(ObjectKey object, String prefix, String after, int limit, long nowMs) {
    NavigableSet<String> names = indexOf(object).names;
    List<CrdtKey> found = new ArrayList<>();
    String last = after;
    for (String name : ORDER.compare(after, prefix) < 0
        ? names.tailSet(prefix, true)
        : names.tailSet(after, false)) {
      if (!name.startsWith(prefix)) {
        break;
      }
      if (found.size() == limit) {
        return new NamePage(found, Optional.of(last));
      }
      last = name;
      for (CrdtHandle replica : table.ofName(object, name)) {
        if (CrdtTable.isListed(replica, nowMs)) {
          found.add(replica.key());
        }
      }
    }
    if (names.isEmpty()) {
      indexes.remove(object);
    }
    return new NamePage(found, Optional.empty());
  }

  private Index indexOf(ObjectKey object) {
    Index index = indexes.get(object);
    if (index == null) {
      Index built = new Index();
      // Registered first, so that it also receives the names that are created meanwhile.
      indexes.put(object, built);
      try {
        table.forEach(object, replica -> built.names.add(replica.key().name()));
      } catch (RuntimeException e) {
        indexes.remove(object);
        throw e;
      }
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
