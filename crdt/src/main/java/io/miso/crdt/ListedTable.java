package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A table as a list of objects in dot order. A delta that is only joined and encoded therefore computes neither hashes nor indexes. */
final class ListedTable<W extends Write<W>> extends LiveTable<W> {
  /** Registers, flags and most deltas have one live dot, and no list. */
  private final @Nullable Live<W> only;

  private final List<Live<W>> several;

  // Threads that race build equal indexes, whose fields are final.
  private @Nullable ListedIndex<W> byKey;
  private @Nullable ListedIndex<W> secondary;

  ListedTable(Layout<W> layout, Live<W> only) {
    super(layout, NO_TIME, new LiveTotals().count(only, 1));
    this.only = only;
    this.several = List.of();
  }

  /** Keeps a list that is in dot order. */
  ListedTable(Layout<W> layout, List<Live<W>> lives) {
    this(layout, NO_TIME, new LiveTotals().countAll(lives, 1), lives);
  }

  private ListedTable(Layout<W> layout, long timeMs, LiveTotals totals, List<Live<W>> lives) {
    super(layout, timeMs, totals);
    this.only = lives.size() == 1 ? lives.get(0) : null;
    this.several = only == null ? lives : List.of();
  }

  private Live<W> live(int index) {
    return only == null ? several.get(index) : only;
  }

  private List<Live<W>> all() {
    return only == null ? several : List.of(only);
  }

  /** Returns the number of live dots up to a replica's sequence number, which may be 0. */
  private int countUpTo(ReplicaId replica, long sequence) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Dot dot = live(middle).dot();
      int order = dot.replica().compareTo(replica);
      if (order < 0 || (order == 0 && dot.sequence() <= sequence)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int start(DotRange range) {
    return countUpTo(range.replica(), range.first() - 1);
  }

  private int end(DotRange range) {
    return countUpTo(range.replica(), range.last());
  }

  @Override
  @Nullable
  Live<W> only() {
    return only;
  }

  @Override
  @Nullable
  Live<W> get(Dot dot) {
    int index = countUpTo(dot.replica(), dot.sequence()) - 1;
    return index >= 0 && live(index).dot().equals(dot) ? live(index) : null;
  }

  @Override
  int count(DotRange range) {
    return end(range) - start(range);
  }

  @Override
  public List<ReplicaId> replicas() {
    List<ReplicaId> replicas = new ArrayList<>(1);
    for (int i = 0; i < size(); i = endOfReplicaAt(i)) {
      replicas.add(live(i).dot().replica());
    }
    return replicas;
  }

  private int endOfReplicaAt(int index) {
    return countUpTo(live(index).dot().replica(), Long.MAX_VALUE);
  }

  @Override
  public Iterator<Live<W>> within(DotRange range) {
    return new Slice(start(range), end(range));
  }

  @Override
  public Iterator<Live<W>> iterator() {
    return new Slice(0, size());
  }

  @Override
  public void forEach(Consumer<? super Live<W>> action) {
    for (int i = 0; i < size(); i++) {
      action.accept(live(i));
    }
  }

  @Override
  public long sum() {
    return sum(0, size());
  }

  @Override
  public long sum(DotRange range) {
    return sum(start(range), end(range));
  }

  private long sum(int from, int until) {
    long sum = 0;
    for (int i = from; i < until; i++) {
      sum += live(i).sum();
    }
    return sum;
  }

  @Override
  public void cut(int atMost, Part part) {
    for (int from = 0, until = 0; from < size(); from = until) {
      until = from + Math.min(Math.max(1, atMost), endOfReplicaAt(from) - from);
      Dot first = live(from).dot();
      part.accept(
          new DotRange(first.replica(), first.sequence(), live(until - 1).dot().sequence()),
          sum(from, until));
    }
  }

  @Override
  boolean needsPages() {
    return size() > PageLimits.LISTED_DOTS && weight > PageLimits.LISTED_WEIGHT;
  }

  @Override
  List<Live<W>> lives(Value key) {
    if (only != null) {
      return only.write().term().equals(key) ? List.of(only) : List.of();
    }
    List<Live<W>> found = new ArrayList<>(0);
    for (int i = 0; i < several.size(); i++) {
      if (several.get(i).write().term().equals(key)) {
        found.add(several.get(i));
      }
    }
    return found;
  }

  @Override
  int visibleKeys() {
    if (size() < 2) {
      return only != null && layout.isVisible(all(), timeMs) ? 1 : 0;
    }
    ListedIndex<W> keys = byKey();
    int count = 0;
    for (int rank = 0; rank < keys.size(); rank++) {
      count += layout.isVisible(keys.lives(rank), timeMs) ? 1 : 0;
    }
    return count;
  }

  @Override
  ListedIndex<W> byKey() {
    ListedIndex<W> known = byKey;
    if (known == null) {
      known = ListedIndex.byKey(all());
      // A map may hold millions of registers, whose memory an index would double.
      byKey = only == null ? known : null;
    }
    return known;
  }

  @Override
  public boolean hasDisplacedTimes() {
    return DisplacedTimes.occurInAny(byKey().keys());
  }

  @Override
  TableIndex<W> secondary() {
    ListedIndex<W> known = secondary;
    if (known == null) {
      known = byKey().sortedBy(layout::secondaryKeys);
      secondary = known;
    }
    return known;
  }

  @Override
  TableIndex<W> byHash() {
    return byKey()
        .sortedBy(lives -> layout.isVisible(lives, timeMs)
            ? List.of(SortKeys.write(
                    HashOrder.startKey(lives.get(0).termHash(), 0),
                    lives.get(0).write().term())
                .toArray())
            : List.of());
  }

  @Override
  LiveTable<W> with(List<Live<W>> removed, List<Live<W>> added) {
    return new ListedTable<>(
        layout,
        timeMs,
        LiveTotals.of(this).countAll(removed, -1).countAll(added, 1),
        changed(all(), removed, added));
  }

  @Override
  LiveTable<W> at(long otherMs, List<Value> changedKeys) {
    return new ListedTable<>(layout, otherMs, LiveTotals.of(this), all());
  }

  @Override
  PagedTable<W> emptyPages() {
    return PagedTable.empty(layout, timeMs, new PageHome());
  }

  PagedTable<W> inPages() {
    return emptyPages().with(List.of(), all());
  }

  @Override
  long heapBytes() {
    return DecodedSize.of(size(), weight);
  }

  @Override
  public String toString() {
    return all().toString();
  }

  private final class Slice implements Iterator<Live<W>> {
    private final int until;
    private int next;

    private Slice(int from, int until) {
      this.next = from;
      this.until = until;
    }

    @Override
    public boolean hasNext() {
      return next < until;
    }

    @Override
    public Live<W> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return live(next++);
    }
  }
}
