package io.miso.node.engine.heap;

/**
 * Judges from what the heap holds after a collection whether it is full: pure, time is an input. Where much has come since the last one, it may be garbage or
 * not, and a collection tells: it is asked for then, and not before. Between full and not full there is a gap, so that one operation more or less does not
 * make callers succeed and fail in turn.
 */
final class HeapGauge {

  /** Of the largest heap: what has to go before there is room again. */
  private static final double GAP = 0.05;

  /** While it is full, only a collection tells that something went. */
  private static final long LOOK_AGAIN_MS = 30_000;

  /** And where something went. */
  private static final long SOON_MS = 500;

  /** Where the heap is kept small: the part of it that may be garbage. */
  private static final int GARBAGE = 6;

  private final double mostPart;
  private final boolean keepsSmall;
  private boolean full;
  private HeapUse last = new HeapUse(0, 0, 0, 0);

  /** After the last collection. */
  private long live;

  private long collectedMs;
  private boolean asked;

  /** @param percent of the largest heap that may be in use after a collection */
  HeapGauge(int percent) {
    this(percent, false);
  }

  /** @param keepsSmall whether a collection is asked for sooner while CRDTs leave much garbage, so that the upper part of the heap is never resident */
  HeapGauge(int percent, boolean keepsSmall) {
    this.mostPart = percent / 100.0;
    this.keepsSmall = keepsSmall;
  }

  boolean isFull() {
    return full;
  }

  /** Where nothing goes. */
  boolean look(HeapUse use, long nowMs) {
    return look(use, nowMs, false);
  }

  /**
   * Takes in what the heap holds; answers whether to have it collected, and to come again with what it holds then.
   *
   * @param isEmptying whether something went lately
   */
  boolean look(HeapUse use, long nowMs, boolean isEmptying) {
    if (use.most() <= 0) {
      return false;
    }
    long stop = (long) (mostPart * use.most());
    boolean isCollected = use.collections() != last.collections() || use.live() != last.live();
    last = use;
    if (isCollected || asked) {
      // Where nobody collects when asked, all that is used counts.
      live = isCollected ? use.live() : use.used();
      collectedMs = nowMs;
      full = live > (full ? stop - (long) (GAP * use.most()) : stop);
    }
    if (asked) {
      asked = false;
      return false;
    }
    // The less room is left, the sooner it is worth a collection; never before the half of it is
    // used.
    boolean mayBeFull = use.used() > stop && use.used() - live >= (use.most() - live) / 2;
    boolean isLittered = keepsSmall
        && isEmptying
        && use.used() > use.most() / 2
        && use.used() - live >= use.most() / GARBAGE;
    asked = full
        ? nowMs - collectedMs >= (isEmptying ? SOON_MS : LOOK_AGAIN_MS)
        : mayBeFull || isLittered;
    return asked;
  }
}
