package io.miso.node.replication.shipping;

/** The smallest gap between two batches to one peer. It grows with the number of peers that receive the same functions. Pure. */
public final class BatchRateLimiter implements Pacing {
  private static final long SECOND_MS = 1000;

  private final int batchesPerSecond;
  private long gapMs;
  private long nextMs;
  private boolean waking;

  public BatchRateLimiter(int batchesPerSecond) {
    this.batchesPerSecond = batchesPerSecond;
  }

  @Override
  public boolean waits(long nowMs, boolean isAwaited, Timer timer) {
    // A clock that was set back must not delay sending.
    if (isAwaited || nowMs >= nextMs || nextMs - nowMs > gapMs) {
      return false;
    }
    if (!waking) {
      waking = true;
      timer.wakeAfter(nextMs - nowMs);
    }
    return true;
  }

  @Override
  public void batchSent(long nowMs, int receivers) {
    gapMs = receivers * SECOND_MS / batchesPerSecond;
    nextMs = nowMs + gapMs;
  }

  @Override
  public void reset() {
    gapMs = 0;
    nextMs = 0;
  }

  @Override
  public void woken() {
    waking = false;
  }
}
