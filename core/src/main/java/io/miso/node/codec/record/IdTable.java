package io.miso.node.codec.record;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Distinct ids in the order of their first use. A writer refers to them by index. Not thread-safe. */
final class IdTable<T> {
  /** Up to this many ids are found without a hash table. */
  private static final int MAX_UNINDEXED = 8;

  private final List<T> ids = new ArrayList<>(2);
  private @Nullable Map<T, Integer> indexes;

  /** Returns the ids by index. The caller must not change the list. */
  List<T> ids() {
    return ids;
  }

  /** Returns the index of an id. A new id gets the next index. */
  int indexOf(T id) {
    int known = indexes == null ? ids.indexOf(id) : indexes.getOrDefault(id, -1);
    if (known >= 0) {
      return known;
    }
    ids.add(id);
    if (ids.size() > MAX_UNINDEXED) {
      indexes = indexes == null ? new HashMap<>() : indexes;
      while (indexes.size() < ids.size()) {
        indexes.put(ids.get(indexes.size()), indexes.size());
      }
    }
    return ids.size() - 1;
  }

  void clear() {
    ids.clear();
    indexes = null;
  }
}
