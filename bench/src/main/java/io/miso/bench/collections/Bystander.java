package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A small function that writes and reads ten times a second, with the SDK's default call timeout. */
final class Bystander implements AutoCloseable {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong writes = new AtomicLong();
  private final Daemon node;
  private final Miso miso;
  private final Future<?> calls;

  Bystander(Daemon node) {
    this.node = node;
    this.miso = node.client("bystander").connect();
    this.calls = timer.scheduleWithFixedDelay(this::call, 0, 100, TimeUnit.MILLISECONDS);
  }

  /** Also creates a key, because a full node refuses new keys first. */
  private void call() {
    counterOf(node).add(1);
    long count = writes.incrementAndGet();
    Report.require("the other function's counter", counterOf(node).getValue(), count);
    miso.statefulObject().getORSet(node.name() + " login " + count).add("user");
  }

  private PNCounter counterOf(Daemon writer) {
    return miso.statefulObject().getPNCounter(writer.name());
  }

  /** Throws the first error that the function got. */
  void requireNoError() throws InterruptedException {
    node.requireNoExit();
    try {
      if (calls.isDone()) {
        calls.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("the other function failed on the " + node.name(), e);
    }
  }

  void awaitWritesOf(Bystander other) throws Exception {
    long expected = other.writes.get();
    Wait.until(
        "the other function has replicated",
        Duration.ofSeconds(1),
        () -> counterOf(other.node).getValue() >= expected);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    miso.close();
  }
}
