package io.miso.crdt;

import io.miso.crdt.page.PageLimits;

/** Adds up the heap of the live dots that an operation holds as objects. */
final class DecodedSize {
  /** The objects of one live dot, without the bytes of its values. */
  private static final long LIVE_BYTES = 160;

  private long bytes;

  static long of(int lives, long weight) {
    return LIVE_BYTES * lives + weight;
  }

  void add(Live<?> live) {
    bytes += of(1, live.weight());
  }

  boolean isExcessive() {
    return bytes > PageLimits.DECODED_BYTES;
  }
}
