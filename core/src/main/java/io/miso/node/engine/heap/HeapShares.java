package io.miso.node.engine.heap;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the functions that a full heap refuses. Small functions share an allowance above the heap limit, and their evictions renew it. Not thread-safe.
 */
final class HeapShares {
  /** A function with this fraction of the heap is large. It is also the allowance. */
  private static final int LARGE_SHARE = 32;

  /** The heap above this share is left to reads and deletions. */
  private static final double MAX_LIVE_SHARE = 0.95;

  private static final long UNSET = -1;

  /** The heap that the small functions may take together; fixed when the heap becomes full. */
  private long smallLimitBytes = UNSET;

  private Set<String> large = Set.of();

  /** Returns the result for a heap below its limit. */
  Fullness withRoom() {
    smallLimitBytes = UNSET;
    return Fullness.NONE;
  }

  /**
   * Returns the result for a heap above its limit. If no function is large, refusing one would not help, so all are refused.
   *
   * @param bytes the estimated heap of each function
   */
  Fullness whenFull(HeapUse use, Map<String, Long> bytes) {
    long share = use.most() / LARGE_SHARE;
    Set<String> largeNow = bytes.keySet().stream()
        .filter(function -> bytes.getOrDefault(function, 0L) >= share)
        .collect(Collectors.toSet());
    if (smallLimitBytes == UNSET) {
      large = largeNow;
      smallLimitBytes = smallBytes(bytes) + share;
    }
    if (large.isEmpty()
        || smallBytes(bytes) >= smallLimitBytes
        || use.live() > MAX_LIVE_SHARE * use.most()) {
      return Fullness.ALL;
    }
    return Fullness.of(large).and(Fullness.of(largeNow));
  }

  private long smallBytes(Map<String, Long> bytes) {
    return bytes.entrySet().stream()
        .filter(each -> !large.contains(each.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
