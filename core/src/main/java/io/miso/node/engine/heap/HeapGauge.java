package io.miso.node.engine.heap;

/**
 * Decides from the heap usage after a garbage collection whether the heap is full. Pure: time is an
 * input. If usage has grown much since the last collection, only another one shows how much is
 * garbage, so the gauge requests one then, and no sooner. Hysteresis keeps single operations from
 * making callers succeed and fail alternately.
 */
final class HeapGauge {

  /** The hysteresis: the fraction of the maximum heap by which usage must fall below the limit. */
  private static final double GAP = 0.05;

  /**
   * The longest interval between collections while the heap is full; only a collection reveals freed
   * memory.
   */
  private static final long LOOK_AGAIN_MS = 30_000;

  /** The first such interval, and each one if memory was released recently. */
  private static final long SOON_MS = 500;

  /** If the heap is kept small, this fraction of it may be garbage. */
  private static final int GARBAGE = 6;

  /** Before a client is refused memory, a collection runs if usage has grown by this fraction of the heap since the last one. */
  private static final int WORTH_COLLECTING = 8;

  /** If the heap is kept small, it may have this much garbage in any case. */
  private static final long MIN_GARBAGE_BYTES = 96L << 20;

  /** With more data, it may have this many times as much garbage. */
  private static final int GARBAGE_PER_DATA = 2;

  /** About a minute and a half of measurements. */
  private static final int DECAY_CALLS = 1_000;

  private final double mostPart;
  private final boolean keepsSmall;
  private final boolean collectsPartly;
  private boolean full;
  private HeapUse last = new HeapUse(0, 0, 0, 0);

  /** The bytes in use after the last collection. */
  private long live;

  private long collectedMs;
  private long fullSinceMs;
  private boolean asked;
  private long minDataBytes;
  private long evictedPages;
  private long evictedPagesAtCollection;

  /**
   * @param percent the share of the maximum heap that may be in use after a collection
   * @param keepsSmall whether to request collections sooner while CRDTs leave much garbage, so that
   *     the upper part of the heap never becomes resident
   * @param collectsPartly whether the JVM's own collections leave garbage, as those of G1 do
   */
  HeapGauge(int percent, boolean keepsSmall, boolean collectsPartly) {
    this.collectsPartly = collectsPartly;
    this.mostPart = percent / 100.0;
    this.keepsSmall = keepsSmall;
  }

  boolean isFull() {
    return full;
  }

  /** Returns the last recorded usage. Its live bytes come from the last collection that was conclusive. */
  HeapUse conclusive() {
    return new HeapUse(last.used(), Math.min(last.live(), live), last.most(), last.collections());
  }

  /** Returns the bytes between the {@link #conclusive} live data and the limit; negative above the limit. */
  long freeBytes() {
    return (long) (mostPart * last.most()) - conclusive().live();
  }

  /** Returns true if a collection could free enough of the last recorded usage to be worth its pause. */
  boolean mayHoldGarbage() {
    return last.most() > 0 && last.used() - live >= last.most() / WORTH_COLLECTING;
  }

  /** Requests a collection if the heap {@link #mayHoldGarbage}. The result means the same as that of {@link #look}. */
  boolean askIfWorthwhile() {
    asked = mayHoldGarbage();
    return asked;
  }

  /** Records the heap usage when no memory was released recently. */
  boolean look(HeapUse use, long nowMs) {
    return look(use, nowMs, false);
  }

  /**
   * Records the heap usage. Returns true if the caller should run a collection and then call again
   * with the new usage.
   *
   * @param isEmptying whether memory was released recently
   */
  boolean look(HeapUse use, long nowMs, boolean isEmptying) {
    if (use.most() <= 0) {
      return false;
    }
    long stop = (long) (mostPart * use.most());
    boolean isCollected = use.collections() != last.collections() || use.live() != last.live();
    last = use;
    long limit = full ? stop - (long) (GAP * use.most()) : stop;
    // A partial collection can show that there is room, but not that there is none.
    if (asked || (isCollected && !(collectsPartly && use.live() > limit))) {
      // If the JVM ignored the request to collect, all used memory counts as live.
      live = isCollected ? use.live() : use.used();
      collectedMs = nowMs;
      fullSinceMs = full ? fullSinceMs : nowMs;
      evictedPagesAtCollection = evictedPages;
      full = live > limit;
    }
    if (asked) {
      asked = false;
      return false;
    }
    // The less headroom is left, the sooner a collection pays off, but never before half of the
    // headroom is used.
    boolean mayBeFull = use.used() > stop && use.used() - live >= (use.most() - live) / 2;
    boolean isLittered = keepsSmall
        && (isEmptying || evictedPages != evictedPagesAtCollection)
        && use.used() > use.most() / 2
        && use.used() - live >= use.most() / GARBAGE;
    asked = full
        ? nowMs - collectedMs >= (isEmptying ? SOON_MS : intervalMs())
        : mayBeFull || isLittered || (keepsSmall && isMostlyGarbage(use));
    return asked;
  }

  /** Returns the wait for the next collection of a full heap. It starts short and doubles, because a large read fills the heap only until it ends. */
  private long intervalMs() {
    return Math.min(LOOK_AGAIN_MS, Math.max(SOON_MS, collectedMs - fullSinceMs));
  }

  /** Notes how much of the heap is known to be in use, without a collection. A falling figure is followed slowly, so that a collection waits for the end of a mass deletion. */
  void setMinDataBytes(long bytes) {
    minDataBytes = Math.max(bytes, minDataBytes - minDataBytes / DECAY_CALLS);
  }

  /** Notes how many pages have left the cache in total. They leave garbage as evicted replicas do. */
  void setEvictedPages(long count) {
    evictedPages = count;
  }

  /** The serial collector would fill the largest heap with the garbage of a little data. */
  private boolean isMostlyGarbage(HeapUse use) {
    long data = Math.max(live, minDataBytes);
    return use.used() - data > Math.max(MIN_GARBAGE_BYTES, GARBAGE_PER_DATA * data);
  }
}
