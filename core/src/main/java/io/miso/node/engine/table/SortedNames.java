package io.miso.node.engine.table;

import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The names of one object in memory, in {@link MergedCursor#ORDER}: a sorted snapshot, and the names that were added since. A removed name stays in the
 * snapshot, so the caller checks each name. The object's loop adds and removes, and one other thread does the rest.
 */
final class SortedNames {

  /** A smaller snapshot is not worth replacing. */
  private static final int MIN_STALE = 1_000;

  private final NavigableSet<String> added = new ConcurrentSkipListSet<>(MergedCursor.ORDER);
  private final AtomicInteger stale = new AtomicInteger();
  private String[] snapshot = {};

  /** Sets the snapshot. It must be taken after this instance has begun to receive additions. */
  void setSnapshot(Collection<String> names) {
    snapshot = MergedCursor.sorted(names);
  }

  void add(String name) {
    added.add(name);
  }

  void remove(String name) {
    if (!added.remove(name)) {
      stale.incrementAndGet();
    }
  }

  /** Returns true if so many names have left that a new snapshot costs less than skipping them. */
  boolean isStale() {
    return stale.get() > Math.max(MIN_STALE, snapshot.length / 2);
  }

  boolean isEmpty() {
    return snapshot.length == 0 && added.isEmpty();
  }

  /** Adds at least the first names from a given one on, up to a count. */
  void copyTo(Collection<String> target, String from, int count) {
    int found = Arrays.binarySearch(snapshot, from, MergedCursor.ORDER);
    int first = found < 0 ? -found - 1 : found;
    List<String> rest = Arrays.asList(snapshot).subList(first, snapshot.length);
    target.addAll(rest.subList(0, Math.min(count, rest.size())));
    Iterator<String> later = added.tailSet(from, true).iterator();
    for (int left = count; left > 0 && later.hasNext(); left--) {
      target.add(later.next());
    }
  }
}
