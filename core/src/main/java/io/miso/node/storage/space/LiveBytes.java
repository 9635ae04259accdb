package io.miso.node.storage.space;

import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Counts the bytes of some key ranges again and again, in short steps, and so finds how much of their estimated size is garbage. Not thread-safe. */
final class LiveBytes {
  private static final int PAGES_PER_STEP = 64;

  /** A count is followed by this many idle steps for each of its own. */
  private static final int PAUSE_PER_STEP = 20;

  private final KeyValueStore store;
  private final List<KeyRange> ranges;
  private final Deque<KeyRange> unread = new ArrayDeque<>();
  private long readBytes;
  private long pauseSteps;

  /** The estimate at the start of the latest count. */
  private long countedEstimate = -1;

  private long countedGrowth;

  /** The latest count, plus each rise of the estimate since. A fall may be a compaction, which frees no live data. */
  private long boundBytes;

  private long lastEstimate;
  private long riseDuringCount;

  LiveBytes(KeyValueStore store, List<KeyRange> ranges) {
    this.store = store;
    this.ranges = ranges;
  }

  /**
   * Takes a step, and returns an estimate without the known garbage.
   *
   * @param growth the part of the estimate that is not in the ranges yet
   */
  long correct(long estimate, long growth, long quotaBytes) throws IOException {
    long rise = Math.max(0, estimate - lastEstimate);
    boolean reachesQuota = boundBytes < quotaBytes && boundBytes + rise >= quotaBytes;
    lastEstimate = estimate;
    boundBytes += rise;
    riseDuringCount += rise;
    // New garbage must not cause a refusal, so reaching the quota ends a pause.
    if (unread.isEmpty() && (--pauseSteps < 0 || reachesQuota) && estimate != countedEstimate) {
      unread.addAll(ranges);
      countedEstimate = estimate;
      countedGrowth = growth;
      readBytes = 0;
      riseDuringCount = 0;
      pauseSteps = 0;
    }
    if (!unread.isEmpty()) {
      read();
    }
    return Math.min(estimate, boundBytes);
  }

  private void read() throws IOException {
    pauseSteps += PAUSE_PER_STEP;
    for (int pages = 0; pages < PAGES_PER_STEP && !unread.isEmpty(); pages++) {
      Scans.Page page = Scans.page(store, unread.element(), Integer.MAX_VALUE);
      page.entries().forEach(entry -> readBytes += entry.getKey().length + entry.getValue().length);
      unread.remove();
      Optional.ofNullable(page.rest()).ifPresent(unread::addFirst);
    }
    if (unread.isEmpty()) {
      boundBytes = Math.max(0, readBytes + countedGrowth) + riseDuringCount;
    }
  }
}
