package io.miso.node.simulation;

import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The clocks of one machine: they show the time of the cluster, but for what somebody set the first one by. */
final class SimulatedClock implements NodeClock {
  private final SimulatedTime time;
  private final AtomicLong skewMs = new AtomicLong();

  SimulatedClock(SimulatedTime time) {
    this.time = time;
  }

  void jump(Duration by) {
    skewMs.addAndGet(by.toMillis());
  }

  @Override
  public long millis() {
    return time.millis() + skewMs.get();
  }

  @Override
  public long steadyMillis() {
    return time.steadyMillis();
  }

  @Override
  public CompletableFuture<Void> after(long delayMs, Runnable action) {
    return time.after(delayMs, action);
  }
}
