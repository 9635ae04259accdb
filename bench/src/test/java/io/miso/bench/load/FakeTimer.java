package io.miso.bench.load;

/** A timer whose time passes only if a test advances it or a caller sleeps. */
public final class FakeTimer implements Timer {
  private long nanos;

  public void advance(long elapsedNanos) {
    nanos += elapsedNanos;
  }

  @Override
  public long now() {
    return nanos;
  }

  @Override
  public void sleepUntil(long due) {
    nanos = Math.max(nanos, due);
  }
}
