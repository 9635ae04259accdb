package io.miso.node.replication.uplink;

import io.miso.node.replication.shipping.Pacing;
import io.miso.node.site.UplinkTerms;

/** Sends the batches of an uplink in rounds, within its bandwidth limit. A round ends when the queue is empty. Other frames never wait, but count towards the limit. Pure. */
public final class UplinkPacing implements Pacing {
  private static final double SECOND_MS = 1_000;

  private final long intervalMs;
  private final long bytesPerSecond;
  private long nextRoundMs = Long.MIN_VALUE;
  private boolean isInRound;

  /** The bytes that were sent ahead of the limit, as of {@link #debtAtMs}. Unused bandwidth is not saved up. */
  private double debt;

  private long debtAtMs;
  private long newBytes;
  private long wakeAtMs = Long.MAX_VALUE;

  public UplinkPacing(UplinkTerms terms) {
    this.intervalMs = terms.interval().toMillis();
    this.bytesPerSecond = terms.bytesPerSecond();
  }

  @Override
  public boolean waits(long nowMs, boolean isAwaited, Timer timer) {
    long untilMs = Math.max(withinLimitAtMs(nowMs), isAwaited ? nowMs : nextRoundMs);
    if (untilMs > nowMs && (untilMs < wakeAtMs || wakeAtMs <= nowMs)) {
      wakeAtMs = untilMs;
      timer.wakeAfter(untilMs - nowMs);
    }
    return untilMs > nowMs;
  }

  private long withinLimitAtMs(long nowMs) {
    if (bytesPerSecond == 0) {
      return nowMs;
    }
    debt =
        Math.max(0, debt - Math.max(0, nowMs - debtAtMs) / SECOND_MS * bytesPerSecond) + newBytes;
    debtAtMs = nowMs;
    newBytes = 0;
    return nowMs + (long) (debt * SECOND_MS / bytesPerSecond);
  }

  @Override
  public void batchSent(long nowMs, int receivers) {
    isInRound = true;
  }

  @Override
  public void frameSent(int bytes) {
    newBytes += bytes;
  }

  @Override
  public void drained(long nowMs) {
    if (isInRound) {
      isInRound = false;
      nextRoundMs = nowMs + intervalMs;
    }
  }

  @Override
  public void reset() {
    nextRoundMs = Long.MIN_VALUE;
  }

  @Override
  public void woken() {
    wakeAtMs = Long.MAX_VALUE;
  }
}
