package io.miso.crdt;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The join of two {@link LiveStore}s. It examines only the dots in their context. */
final class DotComparison<T extends LiveStore<T, W>, W extends Write<W>> {
  /** Receives the two sides of one dot, of which at most one is null. */
  interface Pairs<W extends Write<W>> {
    void accept(@Nullable Live<W> left, @Nullable Live<W> right);
  }

  private final CausalContext mine;
  private final StoreEdit<T, W> edit;
  private final Store.Changes changes;
  private int removed;
  private int added;

  private DotComparison(T ours, CausalContext mine, Store.Changes changes) {
    this.mine = mine;
    this.edit = new StoreEdit<>(ours);
    this.changes = changes;
  }

  /** See {@link Store#join}. */
  static <T extends LiveStore<T, W>, W extends Write<W>> T join(
      T ours, CausalContext mine, T theirs, CausalContext theirContext, Store.Changes changes) {
    DotComparison<T, W> comparison = new DotComparison<>(ours, mine, changes);
    LiveTable<W> left = ours.dots();
    LiveTable<W> right = theirs.dots();
    theirContext.forEachRange((replica, first, last) -> {
      if (first == last) {
        Dot dot = new Dot(replica, first);
        comparison.compare(left.get(dot), right.get(dot));
      } else {
        DotRange range = new DotRange(replica, first, last);
        align(left.within(range), right.within(range), comparison::compare);
      }
    });
    boolean replacesAll = comparison.added > 0
        && comparison.added == right.size()
        && comparison.removed == left.size();
    return replacesAll ? theirs : comparison.edit.apply();
  }

  /** Pairs the live dots of two series in dot order. */
  static <W extends Write<W>> void align(
      Iterator<Live<W>> lefts, Iterator<Live<W>> rights, Pairs<W> pairs) {
    Live<W> left = next(lefts);
    Live<W> right = next(rights);
    while (left != null || right != null) {
      int order = left == null ? 1 : right == null ? -1 : left.dot().compareTo(right.dot());
      pairs.accept(order <= 0 ? left : null, order >= 0 ? right : null);
      left = order <= 0 ? next(lefts) : left;
      right = order >= 0 ? next(rights) : right;
    }
  }

  /**
   * Compares the two writes of one dot. They differ only if a copied or rolled-back data directory wrote twice under one replica id. The greater write
   * then wins, so that replicas still converge. Writes with equal hashes count as equal, as they do in digests.
   */
  private void compare(@Nullable Live<W> ours, @Nullable Live<W> theirs) {
    if (theirs == null) {
      if (ours != null) {
        remove(ours);
      }
    } else if (ours == null) {
      if (!mine.contains(theirs.dot())) {
        add(theirs);
      }
    } else if (ours.sum() != theirs.sum() && ours.write().compareTo(theirs.write()) < 0) {
      remove(ours);
      add(theirs);
    }
  }

  private void remove(Live<W> live) {
    removed++;
    edit.remove(live);
    changes.remove(live.dot());
  }

  private void add(Live<W> live) {
    added++;
    edit.add(live);
    changes.add(live);
  }

  private static <E> @Nullable E next(Iterator<E> entries) {
    return entries.hasNext() ? entries.next() : null;
  }
}
