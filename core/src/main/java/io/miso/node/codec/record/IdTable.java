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
    int known = indexes == null ? search(id) : indexes.getOrDefault(id, -1);
    return known >= 0 ? known : add(id);
  }

  /** The JDK's search calls {@code equals} from a place that all lists share, so the compiler cannot inline it. */
  private int search(T id) {
    for (int i = 0; i < ids.size(); i++) {
      if (id.equals(ids.get(i))) {
        return i;
      }
    }
    return -1;
  }

  private int add(T id) {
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
