package io.miso.crdt;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The live dots that a join removes from our store, and those that it adds. It examines only the dots in their context. */
record DotComparison<W extends Write<W>>(
    CausalContext mine, List<Live<W>> removed, List<Live<W>> added) {

  static <W extends Write<W>> DotComparison<W> of(
      Dots<Live<W>> ours, CausalContext mine, Dots<Live<W>> theirs, CausalContext theirContext) {
    DotComparison<W> comparison = new DotComparison<>(mine, new ArrayList<>(1), new ArrayList<>(1));
    theirContext.forEachRange((replica, first, last) -> {
      if (first == last) {
        Dot dot = new Dot(replica, first);
        comparison.compare(ours.get(dot), theirs.get(dot));
      } else {
        DotRange range = new DotRange(replica, first, last);
        comparison.compare(ours.within(range), theirs.within(range));
      }
    });
    return comparison;
  }

  private void compare(Iterator<Live<W>> ours, Iterator<Live<W>> theirs) {
    Live<W> left = next(ours);
    Live<W> right = next(theirs);
    while (left != null || right != null) {
      int order = left == null ? 1 : right == null ? -1 : Long.compare(left.key(), right.key());
      compare(order <= 0 ? left : null, order >= 0 ? right : null);
      left = order <= 0 ? next(ours) : left;
      right = order >= 0 ? next(theirs) : right;
    }
  }

  /**
   * Compares the two writes of one dot. They differ only if a copied or rolled-back data directory wrote twice under one replica id. The greater
   * write then wins, so that replicas still converge. Writes with equal hashes count as equal, as they do in digests.
   */
  private void compare(@Nullable Live<W> ours, @Nullable Live<W> theirs) {
    if (theirs == null) {
      if (ours != null) {
        removed.add(ours);
      }
    } else if (ours == null) {
      if (!mine.contains(theirs.dot())) {
        added.add(theirs);
      }
    } else if (ours.sum() != theirs.sum() && ours.write().compareTo(theirs.write()) < 0) {
      removed.add(ours);
      added.add(theirs);
    }
  }

  private static <T> @Nullable T next(Iterator<T> entries) {
    return entries.hasNext() ? entries.next() : null;
  }
}
