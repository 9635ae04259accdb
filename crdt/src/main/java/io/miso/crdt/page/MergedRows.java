package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** The rows of several trees with distinct keys, by their rank among all. It remembers the last row that it has read. Thread-safe. */
final class MergedRows extends AbstractList<Row> implements RandomAccess {
  /** Passing this many rows costs about as much as one more step of a search. */
  private static final int NEAR_ROWS = Math.min(24, PageLimits.SEGMENT_ROWS / 2);

  /**
   * The place before a row.
   *
   * @param before for each tree, the number of its rows before that place
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Cut(int rank, int[] before) {
    static Cut of(int[] before) {
      int rank = 0;
      for (int rows : before) {
        rank += rows;
      }
      return new Cut(rank, before);
    }

    Cut moved(int tree, int rows) {
      int[] changed = before.clone();
      changed[tree] += rows;
      return new Cut(rank + rows, changed);
    }
  }

  /** A row, its tree, and the place before it. */
  private record Position(Cut cut, int tree, Row row) {
    Cut after() {
      return cut.moved(tree, 1);
    }
  }

  private final PageTree[] trees;
  private final List<List<Row>> rows = new ArrayList<>();
  private final Cut end;

  /** Threads that race only repeat work. */
  private @Nullable Position last;

  MergedRows(PageTree[] trees) {
    this.trees = trees;
    int[] sizes = new int[trees.length];
    for (int i = 0; i < trees.length; i++) {
      rows.add(trees[i].rows());
      sizes[i] = trees[i].size();
    }
    this.end = Cut.of(sizes);
  }

  @Override
  public int size() {
    return end.rank;
  }

  @Override
  public Row get(int rank) {
    Objects.checkIndex(rank, size());
    Position position = last;
    if (position == null || Math.abs(rank - position.cut.rank) > NEAR_ROWS) {
      position = searchNear(rank);
    }
    while (position.cut.rank != rank) {
      position = position.cut.rank < rank ? next(position.after()) : previous(position.cut);
    }
    last = position;
    return position.row;
  }

  /** The trees have similar distributions of keys, so interpolation reads few leaves. If it does not halve the distance, bisection follows. */
  private Position searchNear(int rank) {
    Cut low = new Cut(0, new int[trees.length]);
    Cut high = end;
    int earlierDistance = Integer.MAX_VALUE;
    while (true) {
      int distance = Math.min(rank - low.rank, high.rank - rank);
      if (distance <= NEAR_ROWS) {
        return distance == rank - low.rank ? next(low) : previous(high);
      }
      double share = distance <= earlierDistance / 2
          ? (double) (rank - low.rank) / (high.rank - low.rank)
          : 0.5;
      earlierDistance = distance;
      Position pivot = between(low, high, share);
      if (pivot.cut.rank == rank) {
        return pivot;
      }
      if (pivot.cut.rank < rank) {
        low = pivot.after();
      } else {
        high = pivot.cut;
      }
    }
  }

  /** Returns a row of the tree that has the most rows between two places. */
  private Position between(Cut low, Cut high, double share) {
    int widest = 0;
    for (int i = 1; i < trees.length; i++) {
      if (high.before[i] - low.before[i] > high.before[widest] - low.before[widest]) {
        widest = i;
      }
    }
    int tree = widest;
    int index = low.before[tree] + (int) (share * (high.before[tree] - low.before[tree]));
    Row row = rows.get(tree).get(index);
    byte[] key = row.key().readRest();
    int[] before = low.before.clone();
    Arrays.setAll(
        before,
        i -> i == tree ? index : before[i] == high.before[i] ? before[i] : trees[i].rank(key));
    return new Position(Cut.of(before), tree, row);
  }

  private Position next(Cut cut) {
    Position lowest = null;
    for (int i = 0; i < trees.length; i++) {
      if (cut.before[i] < end.before[i]) {
        Row row = rows.get(i).get(cut.before[i]);
        if (lowest == null || row.compareKey(lowest.row) < 0) {
          lowest = new Position(cut, i, row);
        }
      }
    }
    return requireNonNull(lowest);
  }

  private Position previous(Cut cut) {
    Position highest = null;
    for (int i = 0; i < trees.length; i++) {
      if (cut.before[i] > 0) {
        Row row = rows.get(i).get(cut.before[i] - 1);
        if (highest == null || row.compareKey(highest.row) > 0) {
          highest = new Position(cut.moved(i, -1), i, row);
        }
      }
    }
    return requireNonNull(highest);
  }
}
