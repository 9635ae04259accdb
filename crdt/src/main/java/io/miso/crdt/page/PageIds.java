package io.miso.crdt.page;

import java.util.List;

/**
 * Assigns the ids of one batch of pages. A file has two ranges of ids, which one counter numbers: one for the pages that last as long as their rows,
 * and one for those that further insertions replace. Garbage then forms long runs, which a store drops without rewriting the data between them.
 */
public final class PageIds {
  private static final long FIRST_TRANSIENT = 1L << 48;

  /** The first id of each range. */
  public static final List<Long> RANGES = List.of(0L, FIRST_TRANSIENT);

  private long nextLasting;
  private long nextTransient;

  PageIds(long firstNumber) {
    nextLasting = firstNumber;
    nextTransient = firstNumber;
  }

  public static boolean isLasting(long id) {
    return id < FIRST_TRANSIENT;
  }

  long next(boolean isLasting) {
    return isLasting ? nextLasting++ : FIRST_TRANSIENT + nextTransient++;
  }

  /** Returns the first number for the next batch. */
  long nextNumber() {
    return Math.max(nextLasting, nextTransient);
  }

  /** Returns the id that has a number, in the range of another id. */
  static long inRangeOf(long id, long number) {
    return (id & FIRST_TRANSIENT) + number;
  }
}
