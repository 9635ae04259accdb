package io.miso.node.trigger;

/** Learns which requests a receiver takes: how many events, and whether in an array. It tries larger requests again, ever more rarely. Pure. */
final class BatchSize {
  private static final int MIN_HOLD = 16;
  private static final int MAX_HOLD = 1_024;

  /** A failed batch that is sent again in parts. Its size was the cause if all its events then succeed. */
  static final class Split {
    private int undelivered;
    private int size;

    Split(int events) {
      this.undelivered = events;
      this.size = events;
    }

    void failed(int events) {
      size = Math.min(size, events / 2);
    }

    /** Returns true if all events are delivered, or one has failed alone. */
    boolean hasEnded() {
      return undelivered <= 0 || size == 0;
    }
  }

  private final int configured;
  private int limit;

  /** The full batches that must succeed before the limit doubles. */
  private int hold;

  private int nextHold = MIN_HOLD;
  private boolean takesArrays;

  /** The requests without an array before the next one with an array. */
  private int singles;

  private int nextSingles;

  BatchSize(int configured) {
    this.configured = configured;
    this.limit = configured;
  }

  int limit() {
    return !takesArrays && nextSingles > 0 ? 1 : limit;
  }

  boolean usesArrays() {
    return configured > 1 && (takesArrays || singles == 0);
  }

  /** Returns true if a rejected array of one event is worth repeating without the array. */
  boolean mayRefuseArrays() {
    return !takesArrays;
  }

  void accepted(int events, boolean wasArray) {
    if (wasArray) {
      takesArrays = true;
      grow(events);
    } else if (singles > 0) {
      singles--;
    } else {
      // The first time may be a coincidence, so the next request has an array again.
      singles = nextSingles;
      nextSingles = Math.min(MAX_HOLD, Math.max(1, 4 * nextSingles));
    }
  }

  private void grow(int events) {
    if (events < limit) {
      return;
    }
    if (hold == 0) {
      nextHold = MIN_HOLD;
    } else if (--hold > 0) {
      return;
    }
    limit = Math.min(configured, 2 * limit);
  }

  /** The receiver may have been replaced by one that takes only arrays. */
  void failed() {
    singles = 0;
  }

  void delivered(Split split, int events) {
    if (split.hasEnded()) {
      return;
    }
    split.undelivered -= events;
    if (split.hasEnded() && split.size < limit) {
      limit = split.size;
      hold = nextHold;
      nextHold = Math.min(MAX_HOLD, 4 * nextHold);
    }
  }
}
