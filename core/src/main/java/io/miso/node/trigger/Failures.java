package io.miso.node.trigger;

import java.time.Duration;

/**
 * The failures of one key since its last progress. Pure.
 *
 * <p>No status distinguishes a bad event from an outage. A failure therefore counts against its event only if the receiver is known to work: it has accepted a request
 * since the previous failure, or a {@link Probe} has overtaken the event.
 */
final class Failures {
  /** A receiver can put one key off for this long while it accepts others. */
  private static final long TRY_LATER_MS = Duration.ofHours(1).toMillis();

  /** An hour at the default backoff. */
  private static final int MAX_PROBE_INTERVAL = 120;

  private final long firstMs;

  /** The first event of the request that has failed last. */
  String eventId = "";

  /** True if an operator wants that event to become a dead letter. */
  boolean isSkipped;

  private long lastRequest = Long.MAX_VALUE;
  private int counted;
  private long uncountedInARow;
  private long probedAt;
  private long deferredInARow;
  private int deferredProbes;

  Failures(long nowMs) {
    this.firstMs = nowMs;
  }

  /**
   * Adds a failure of a single event.
   *
   * @param acceptedBefore the latest request that the receiver had accepted before the failed one started
   * @param latestRequest the latest request that has started by now
   */
  void add(
      Verdict verdict, boolean isOvertaken, long acceptedBefore, long latestRequest, long nowMs) {
    boolean hasReachedReceiver = verdict.kind() != Verdict.Kind.UNAVAILABLE;
    boolean receiverWorks = acceptedBefore > lastRequest || (isOvertaken && hasReachedReceiver);
    lastRequest = latestRequest;
    if (receiverWorks && (!verdict.suggestsOutage() || ageMs(nowMs) >= TRY_LATER_MS)) {
      counted++;
      uncountedInARow = 0;
      deferredInARow = 0;
      probedAt = 0;
      deferredProbes = 0;
    } else if (verdict.kind() == Verdict.Kind.DEFERRED) {
      deferredInARow++;
    } else if (hasReachedReceiver) {
      uncountedInARow++;
    }
  }

  int counted() {
    return counted;
  }

  /** Probes become rarer, because one that meets the end of an outage arrives out of order. */
  boolean needsProbe(Verdict verdict, int attempts, long nowMs) {
    return switch (verdict.kind()) {
      case DELIVERED, UNAVAILABLE -> false;
      case DEFERRED -> deferredInARow >= attempts && ageMs(nowMs) >= TRY_LATER_MS << deferredProbes;
      case REJECTED, BROKEN ->
        uncountedInARow - probedAt >= Math.max(attempts, Math.min(probedAt, MAX_PROBE_INTERVAL));
    };
  }

  /** A probe takes a small share of the time for which the key has been failing, so the end of an outage rarely meets one. */
  Probe startProbe(Verdict verdict, long nowMs) {
    if (verdict.kind() == Verdict.Kind.DEFERRED) {
      deferredProbes++;
      return new Probe(eventId, 2L << deferredProbes, ageMs(nowMs) / 1_000, lastRequest, nowMs);
    }
    probedAt = uncountedInARow;
    return new Probe(eventId, uncountedInARow, ageMs(nowMs) / 100, lastRequest, nowMs);
  }

  private long ageMs(long nowMs) {
    return nowMs - firstMs;
  }
}
