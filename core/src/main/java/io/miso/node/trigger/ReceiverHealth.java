package io.miso.node.trigger;

import org.jspecify.annotations.Nullable;

/** Follows the outcomes of a trigger's requests, and limits their rate during an outage. Pure. */
final class ReceiverHealth {
  private static final int FAILURES_IN_A_ROW = 8;

  /** Fewer rejections may be those of bad keys, which must not slow the other keys down. */
  private static final int REJECTIONS_IN_A_ROW = 20_000;

  private static final long OUTAGE_PAUSE_MS = 1_000;

  private long lastRequest;
  private long lastAccepted;
  private long failed;
  private long unavailable;
  private @Nullable Key lastUnavailable;
  private long nextRequestMs = Long.MIN_VALUE;

  /** Returns the number of a request that starts now. */
  long posting(long nowMs) {
    if (isDown()) {
      nextRequestMs = Math.max(nextRequestMs, nowMs + OUTAGE_PAUSE_MS);
    }
    return ++lastRequest;
  }

  /** {@code Retry-After} applies to all keys only if the receiver was unavailable for two keys in a row. */
  void answered(long request, Verdict verdict, Key first, long nowMs) {
    if (verdict.kind() == Verdict.Kind.DELIVERED) {
      lastAccepted = Math.max(lastAccepted, request);
      failed = 0;
    } else {
      failed++;
    }
    if (verdict.suggestsOutage()) {
      if (unavailable++ > 0 && !first.equals(lastUnavailable)) {
        nextRequestMs = Math.max(nextRequestMs, nowMs + verdict.pauseMs());
      }
      lastUnavailable = first;
    } else {
      unavailable = 0;
    }
  }

  long lastRequest() {
    return lastRequest;
  }

  long lastAccepted() {
    return lastAccepted;
  }

  boolean isFailing() {
    return failed >= FAILURES_IN_A_ROW;
  }

  boolean isDown() {
    return unavailable >= FAILURES_IN_A_ROW || failed >= REJECTIONS_IN_A_ROW;
  }

  boolean allowsRequest(long nowMs) {
    return nowMs >= nextRequestMs;
  }

  void endPause() {
    failed = 0;
    unavailable = 0;
    nextRequestMs = Long.MIN_VALUE;
  }
}
