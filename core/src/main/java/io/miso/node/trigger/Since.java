package io.miso.node.trigger;

/**
 * The point from which something has undelivered changes.
 *
 * @param number those changes have higher commit numbers
 * @param atMs the time of the monotonic clock
 */
record Since(long number, long atMs) {
  /** There are no undelivered changes. */
  static final Since NEVER = new Since(Long.MAX_VALUE, Long.MAX_VALUE);

  boolean isNever() {
    return number == Long.MAX_VALUE;
  }

  Since min(Since other) {
    return number <= other.number && atMs <= other.atMs
        ? this
        : new Since(Math.min(number, other.number), Math.min(atMs, other.atMs));
  }
}
