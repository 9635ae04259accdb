package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of live dots with their payloads, by dot and by {@linkplain Write#term key}. Small states and all deltas are a {@link ListedTable}.
 * A large state becomes a {@link PagedTable} before its first change or query by key.
 */
abstract sealed class LiveTable<W extends Write<W>> implements DotMap<Live<W>>, KeyIndex
    permits ListedTable, PagedTable {
  /** The {@link #timeMs} of a table in which nothing has expired yet. */
  static final long NO_TIME = Long.MIN_VALUE;

  final Layout<W> layout;

  /** The time for which the table knows its visible keys. It is not part of equality. */
  final long timeMs;

  final long weight;

  // The numbers of cells by kind.
  final int assignments;
  final int resets;
  final int expiries;

  private final int size;

  LiveTable(Layout<W> layout, long timeMs, LiveTotals totals) {
    this.layout = layout;
    this.timeMs = timeMs;
    this.size = totals.size;
    this.weight = totals.weight;
    this.assignments = totals.assignments;
    this.resets = totals.resets;
    this.expiries = totals.expiries;
  }

  @Override
  public final int size() {
    return size;
  }

  /** Returns the live dot if there is exactly one, and otherwise null. */
  abstract @Nullable Live<W> only();

  abstract @Nullable Live<W> get(Dot dot);

  /** Returns the number of live dots in a run. */
  abstract int count(DotRange range);

  /** Returns true if changes and queries by key would be slow in this form. */
  abstract boolean needsPages();

  /** Returns the live dots of a key, in dot order. */
  abstract List<Live<W>> lives(Value key);

  abstract int visibleKeys();

  /** Returns all keys in canonical order, including those that are not visible. */
  abstract TableIndex<W> byKey();

  @Override
  public final int countBelow(Value bound) {
    return byKey().rank(SortKeys.of(bound));
  }

  /** See {@link Layout#secondaryKeys}. */
  abstract TableIndex<W> secondary();

  /** See {@link HashOrder}. */
  abstract TableIndex<W> byHash();

  /** Removes live dots, and adds others. No dot occurs twice. */
  abstract LiveTable<W> with(List<Live<W>> removed, List<Live<W>> added);

  /** Returns the table for another time, given the keys whose visibility may differ then. */
  abstract LiveTable<W> at(long otherMs, List<Value> changedKeys);

  /** Returns an empty table whose pages will be saved where those of this one are. */
  abstract PagedTable<W> emptyPages();

  /** Estimates the heap that only saving can free. */
  abstract long heapBytes();

  /** @throws TooLargeException if the live dots do not fit into the heap as objects */
  void requireDecodable() {}

  /** Returns the live dots of one writer, in order. */
  final Iterator<Live<W>> of(ReplicaId writer) {
    return within(new DotRange(writer, 1, Long.MAX_VALUE));
  }

  /** Visits the live dots of some writers that only one of two tables has, each side in dot order. */
  final void diff(
      LiveTable<W> earlier,
      Predicate<ReplicaId> writers,
      Consumer<Live<W>> removed,
      Consumer<Live<W>> added) {
    Set<ReplicaId> all = new TreeSet<>(replicas());
    all.addAll(earlier.replicas());
    for (ReplicaId writer : all) {
      if (writers.test(writer)) {
        diffOf(writer, earlier, removed, added);
      }
    }
  }

  /** Like {@link #diff}, for one writer. */
  void diffOf(
      ReplicaId writer, LiveTable<W> earlier, Consumer<Live<W>> removed, Consumer<Live<W>> added) {
    DotComparison.align(earlier.of(writer), of(writer), (before, after) -> {
      if (before != null && !Objects.equals(before, after)) {
        removed.accept(before);
      }
      if (after != null && !Objects.equals(before, after)) {
        added.accept(after);
      }
    });
  }

  final boolean hasSameEntries(LiveTable<?> other) {
    if (size != other.size || weight != other.weight) {
      return false;
    }
    if (this instanceof PagedTable && other instanceof PagedTable) {
      // Equal hashes count as equal writes, as they do in joins and digests.
      return sum() == other.sum();
    }
    Iterator<?> theirs = other.iterator();
    for (Live<W> live : this) {
      if (!live.equals(theirs.next())) {
        return false;
      }
    }
    return true;
  }

  /** Applies a change to live dots in dot order. */
  static <W extends Write<W>> List<Live<W>> changed(
      List<Live<W>> before, List<Live<W>> removed, List<Live<W>> added) {
    if (removed.size() == before.size() && added.size() < 2) {
      return List.copyOf(added);
    }
    boolean[] isRemoved = new boolean[before.size()];
    for (int i = 0; i < removed.size(); i++) {
      isRemoved[Collections.binarySearch(before, removed.get(i), Live.BY_DOT)] = true;
    }
    List<Live<W>> after = new ArrayList<>(before.size() - removed.size() + added.size());
    for (int i = 0; i < before.size(); i++) {
      if (!isRemoved[i]) {
        after.add(before.get(i));
      }
    }
    after.addAll(added);
    after.sort(Live.BY_DOT);
    return after;
  }
}
