package io.miso.node.storage.space;

import io.miso.node.engine.heap.Fullness;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A measurement of the file system, and the thresholds that follow from its size.
 *
 * @param totalBytes 0 if the file system reports no size; it then never counts as low
 * @param freeBytes includes the {@link Reserve}
 */
record DiskSpace(long totalBytes, long freeBytes) {
  private static final long MAX_RESERVE_BYTES = 64 << 20;

  /** Has room for a step of a compaction, the journal and the small functions. */
  private static final long MAX_HEADROOM_BYTES = 1 << 30;

  long reserveBytes() {
    return Math.min(MAX_RESERVE_BYTES, totalBytes / 8);
  }

  private long headroomBytes() {
    return Math.min(MAX_HEADROOM_BYTES, totalBytes * 2 / 5);
  }

  boolean isLow() {
    return freeBytes < headroomBytes();
  }

  /** Returns true if the rest is needed for deletions and restarts. */
  boolean isExhausted() {
    return freeBytes < reserveBytes() * 5 / 4;
  }

  /** A disk with ample space is spared the writing of a reserve. */
  boolean wantsReserve() {
    return totalBytes > 0 && freeBytes > 2 * reserveBytes() && freeBytes < 2 * MAX_HEADROOM_BYTES;
  }

  /** Returns the functions that must not grow. The less space is free, the smaller they are. */
  Fullness refused(Set<String> functions, ToLongFunction<String> bytes) {
    if (!isLow()) {
      return Fullness.NONE;
    }
    long sharedBytes = freeBytes - reserveBytes();
    return isExhausted()
        ? Fullness.ALL
        : Fullness.of(functions.stream()
            .filter(function -> bytes.applyAsLong(function) >= sharedBytes / 2)
            .toList());
  }
}
