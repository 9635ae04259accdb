package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The base of the stores whose live dots each have a payload. It holds them in a {@link LiveTable}. */
abstract sealed class LiveStore<T extends LiveStore<T, W>, W extends Write<W>> extends Store<T>
    permits Writes, Cells, DocumentCells {
  /** A heavier part of a state is built in pages. Chunks are lighter. */
  private static final long MAX_LISTED_PART_WEIGHT = 2L * PageLimits.BATCH_BYTES;

  /** Only its form changes. Threads that race store equal tables, whose content is in final fields. */
  private LiveTable<W> table;

  LiveStore(LiveTable<W> table) {
    this.table = table;
  }

  abstract T create(LiveTable<W> content);

  /** Returns a store of the same type with only this live dot. */
  final T holding(Live<W> only) {
    return create(new ListedTable<>(table.layout, only));
  }

  /** Returns a store of the same type with only these live dots. */
  final T holding(List<Live<W>> lives) {
    if (lives.size() == 1) {
      return holding(lives.get(0));
    }
    List<Live<W>> sorted = new ArrayList<>(lives);
    sorted.sort(Live.BY_DOT);
    return create(new ListedTable<>(table.layout, sorted));
  }

  /** Returns the table for queries by dot. */
  @Override
  final LiveTable<W> dots() {
    return table;
  }

  /** Returns the table for changes and queries by key. Later stores inherit its pages. */
  final LiveTable<W> indexed() {
    LiveTable<W> known = table;
    if (known instanceof ListedTable<W> listed && listed.needsPages()) {
      known = listed.inPages();
      table = known;
    }
    return known;
  }

  /** See {@link LiveTable#with}. */
  final T with(List<Live<W>> removed, List<Live<W>> added) {
    return removed.size() == size() ? holding(added) : create(indexed().with(removed, added));
  }

  /** Returns the number of live dots. */
  final int size() {
    return table.size();
  }

  /** Returns a view of all keys in canonical order. */
  final List<Value> sortedKeys() {
    return indexed().byKey().keys();
  }

  final HashOrder<W> byHash() {
    return new HashOrder<>(indexed().byHash());
  }

  /** Visits the keys whose live dots differ from those of another store, possibly several times. */
  void forEachChangedKey(T before, Consumer<Value> action) {
    Consumer<Live<W>> each = live -> action.accept(live.write().term());
    table.diff(before.dots(), writer -> true, each, each);
  }

  /** Returns a copy of the live dots and their payloads, in dot order. */
  final Map<Dot, W> toMap() {
    table.requireDecodable();
    Map<Dot, W> all = new LinkedHashMap<>();
    table.forEach(live -> all.put(live.dot(), live.write()));
    return Collections.unmodifiableMap(all);
  }

  @Override
  T join(CausalContext mine, T theirs, CausalContext theirContext, Changes changes) {
    T ours = self();
    if (size() > PageLimits.STEP_DOTS
        && changes.equals(Changes.IGNORED)
        && removesMost(theirs, theirContext)) {
      // Copying the survivors costs less, and a deletion nothing.
      ours = within(mine.minus(theirContext).join(CausalContext.of(theirs.dots().toList())));
    }
    return DotComparison.join(ours, mine, theirs, theirContext, changes);
  }

  private boolean removesMost(T theirs, CausalContext theirContext) {
    long needed = size() - maxCopiedDots() + theirs.size();
    return theirContext.hasMoreDotsThan(needed) && count(theirContext) > needed;
  }

  /** A removal copies about this many survivors at most, because it must not need much new space. */
  private long maxCopiedDots() {
    return Math.min(size() / 2, MAX_LISTED_PART_WEIGHT * size() / Math.max(1, weight()));
  }

  /** Returns the number of live dots in a part of the context. */
  final int count(CausalContext part) {
    return part.ranges().stream().mapToInt(table::count).sum();
  }

  @Override
  T within(CausalContext part) {
    Iterator<Live<W>> lives = new Concatenation<>(part.ranges().iterator(), table::within);
    List<Live<W>> first = new ArrayList<>();
    for (long weight = 0; lives.hasNext() && weight <= MAX_LISTED_PART_WEIGHT; ) {
      Live<W> live = lives.next();
      first.add(live);
      weight += live.weight();
    }
    if (!lives.hasNext()) {
      return create(new ListedTable<>(table.layout, first));
    }
    if (count(part) == size()) {
      return self();
    }
    StoreEdit<T, W> copy = new StoreEdit<>(create(table.emptyPages().with(List.of(), first)));
    lives.forEachRemaining(copy::add);
    return copy.apply();
  }

  @Override
  T without(Set<ReplicaId> replicas, CausalContext rest) {
    if (rest.isEmpty()) {
      return deleted();
    }
    if (Collections.disjoint(replicas, table.replicas())) {
      return self();
    }
    if (!(table instanceof PagedTable<W> paged)) {
      return removeWriters(replicas, rest);
    }
    Remainder<W> known = paged.remainder;
    PagedTable<W> source = paged.withoutRemainder();
    T result = known != null && known.excluded().equals(replicas)
        ? known.of(self())
        : ((LiveStore<T, W>) create(source)).removeWriters(replicas, rest);
    paged.remainder = new Remainder<>(source, Set.copyOf(replicas), result.dots(), size());
    return result;
  }

  private T removeWriters(Set<ReplicaId> replicas, CausalContext rest) {
    List<DotRange> removed = table.replicas().stream()
        .filter(replicas::contains)
        .map(writer -> new DotRange(writer, 1, Long.MAX_VALUE))
        .toList();
    int removedDots = removed.stream().mapToInt(table::count).sum();

    if (removedDots > size() - maxCopiedDots()) {
      return within(rest);
    }
    StoreEdit<T, W> edit = new StoreEdit<>(self());
    removed.forEach(range -> table.within(range).forEachRemaining(edit::remove));
    return edit.apply();
  }

  @Override
  final T deleted() {
    return size() == 0 ? self() : create(new ListedTable<>(table.layout, List.of()));
  }

  @Override
  final T countersBeyond(Summary peer) {
    return deleted();
  }

  @Override
  final List<T> counterParts(long partWeight) {
    return List.of();
  }

  @Override
  final long weightOf(Dots.Entry entry) {
    Live<?> live = entry instanceof Live<?> own ? own : table.get(entry.dot());
    return live == null ? 0 : live.weight();
  }

  @Override
  final long weight() {
    return table.weight;
  }

  @Override
  final int breadth() {
    return size();
  }

  @Override
  public final boolean equals(Object other) {
    return this == other
        || (other instanceof LiveStore<?, ?> that && table.hasSameEntries(that.table));
  }

  @Override
  public final int hashCode() {
    return Long.hashCode(table.sum());
  }

  @Override
  public final String toString() {
    return table.toString();
  }
}
