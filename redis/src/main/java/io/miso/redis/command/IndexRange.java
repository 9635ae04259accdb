package io.miso.redis.command;

import java.util.AbstractList;
import java.util.List;

/** The positions in a list or sorted set from one up to, but not including, another. */
public record IndexRange(int from, int until) {

  public static final IndexRange EMPTY = new IndexRange(0, 0);

  /** Returns the range between inclusive indexes, of which negative ones count from the end. */
  public static IndexRange inclusive(long start, long stop, int size) {
    long first = Math.max(0, start < 0 ? size + start : start);
    long last = Math.min(size - 1L, stop < 0 ? size + stop : stop);
    return first > last ? EMPTY : new IndexRange((int) first, (int) last + 1);
  }

  /** Returns the first or last positions of a collection, up to a count. */
  public static IndexRange atEnd(boolean isLast, long count, int size) {
    IndexRange first = new IndexRange(0, (int) Math.min(count, size));
    return isLast ? first.mirrored(size) : first;
  }

  public int size() {
    return until - from;
  }

  /** Returns the same positions, counted from the other end of a collection. */
  public IndexRange mirrored(int size) {
    return new IndexRange(size - until, size - from);
  }

  /** Returns a view of the elements at these positions, in ascending or descending order. */
  public <T> List<T> of(List<T> elements, boolean isDescending) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return elements.get(isDescending ? until - 1 - index : from + index);
      }

      @Override
      public int size() {
        return until - from;
      }
    };
  }
}
