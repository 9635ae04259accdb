package io.miso.node.storage;

/** Recognizes a bulk load by the growth of the number of replicas that lack a checkpoint. Pure: time is an input. */
final class BurstDetector {
  /** At this rate per window, checkpoints would take a large share of a small machine. */
  private static final int MIN_GROWTH = 25_000;

  private static final long WINDOW_MS = 1_000;

  private long windowStartMs;
  private long growth;

  /** Notes how many more replicas lack a checkpoint after a commit. Returns true at least once per window of a burst. */
  boolean committed(int addedReplicas, long nowMs) {
    if (growth <= 0 || nowMs - windowStartMs > WINDOW_MS) {
      windowStartMs = nowMs;
      growth = 0;
    }
    growth += addedReplicas;
    boolean isBurst = growth >= MIN_GROWTH;
    if (isBurst) {
      growth = 0;
    }
    return isBurst;
  }
}
