package io.miso.crdt;

import java.util.Arrays;
import java.util.Collection;

/**
 * Sets of sequence numbers as ascending, inclusive runs: {@code {first, last, first, last, ...}}.
 * At least one number is missing between two runs, so each set has one form. An array is never
 * modified after it leaves this class.
 */
final class Runs {

  static final long[] NONE = new long[0];

  private Runs() {}

  /** Builds runs from ranges that are sorted by their first sequence number. */
  static long[] ofOrdered(DotRange[] ranges, int from, int to) {
    long[] runs = new long[2 * (to - from)];
    int size = 0;
    for (int i = from; i < to; i++) {
      size = append(runs, size, ranges[i].first(), ranges[i].last());
    }
    return trim(runs, size);
  }

  /** Builds the union of ranges. Pairing the sorted starts with the sorted ends keeps the union, and is faster than sorting objects. */
  static long[] ofUnordered(Collection<DotRange> ranges) {
    long[] firsts = new long[ranges.size()];
    long[] lasts = new long[ranges.size()];
    int count = 0;
    for (DotRange range : ranges) {
      firsts[count] = range.first();
      lasts[count++] = range.last();
    }
    Arrays.sort(firsts);
    Arrays.sort(lasts);
    long[] runs = new long[2 * count];
    int size = 0;
    for (int i = 0; i < count; i++) {
      size = append(runs, size, firsts[i], lasts[i]);
    }
    return trim(runs, size);
  }

  static boolean containsAll(long[] runs, long[] others) {
    for (int i = 0; i < others.length; i += 2) {
      if (!contains(runs, others[i], others[i + 1])) {
        return false;
      }
    }
    return true;
  }

  static boolean contains(long[] runs, long first, long last) {
    int run = runAtOrAfter(runs, first);
    return run < runs.length && runs[run] <= first && last <= runs[run + 1];
  }

  /** Returns the index of the first run that ends at or after the sequence number. */
  private static int runAtOrAfter(long[] runs, long sequence) {
    int low = 0;
    int high = runs.length / 2;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (runs[2 * middle + 1] < sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return 2 * low;
  }

  static long[] union(long[] some, long[] others) {
    if (containsAll(some, others)) {
      return some;
    }
    if (containsAll(others, some)) {
      return others;
    }
    long[] union = new long[some.length + others.length];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < some.length || j < others.length) {
      if (j == others.length || (i < some.length && some[i] <= others[j])) {
        size = append(union, size, some[i], some[i + 1]);
        i += 2;
      } else {
        size = append(union, size, others[j], others[j + 1]);
        j += 2;
      }
    }
    return trim(union, size);
  }

  /** Returns the numbers in {@code some} that are not in {@code others}. */
  static long[] difference(long[] some, long[] others) {
    long[] difference = new long[some.length + others.length];
    int size = 0;
    for (int i = 0; i < some.length; i += 2) {
      long first = some[i];
      long last = some[i + 1];
      for (int j = runAtOrAfter(others, first); j < others.length && others[j] <= last; j += 2) {
        if (first < others[j]) {
          size = append(difference, size, first, others[j] - 1);
        }
        first = others[j + 1] + 1; // overflows below 1 after the maximum, but then no run follows
      }
      if (first >= 1 && first <= last) {
        size = append(difference, size, first, last);
      }
    }
    return trim(difference, size);
  }

  /** Returns the numbers that are in both sets. */
  static long[] intersection(long[] some, long[] others) {
    long[] intersection = new long[some.length + others.length];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < some.length && j < others.length) {
      long first = Math.max(some[i], others[j]);
      long last = Math.min(some[i + 1], others[j + 1]);
      if (first <= last) {
        size = append(intersection, size, first, last);
      }
      if (some[i + 1] < others[j + 1]) {
        i += 2;
      } else {
        j += 2;
      }
    }
    return trim(intersection, size);
  }

  /** Adds a run that starts no earlier than the last one, and returns the size after it. */
  private static int append(long[] runs, int size, long first, long last) {
    if (size > 0 && first - 1 <= runs[size - 1]) { // first is at least 1, so this does not wrap
      runs[size - 1] = Math.max(runs[size - 1], last);
      return size;
    }
    runs[size] = first;
    runs[size + 1] = last;
    return size + 2;
  }

  private static long[] trim(long[] runs, int size) {
    return size == runs.length ? runs : Arrays.copyOf(runs, size);
  }
}
