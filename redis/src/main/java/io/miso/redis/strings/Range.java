package io.miso.redis.strings;

/** An inclusive range of bytes or bits within a string. */
record Range(long first, long last) {

  /** Clamps a client's positions, which count from the end if they are negative. */
  static Range of(long start, long end, long length) {
    return new Range(
        Math.max(0, start < 0 ? length + start : start),
        Math.min(length - 1, Math.max(0, end < 0 ? length + end : end)));
  }

  /** Returns true for negative positions in the wrong order, which clamping could turn into the first element. */
  static boolean isReversed(long start, long end) {
    return start < 0 && end < 0 && start > end;
  }

  boolean isEmpty() {
    return first > last;
  }
}
