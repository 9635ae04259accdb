package io.miso.bench.session;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps so many operations under way: each answer begins the next one. */
public final class Outstanding {
  private final Supplier<? extends CompletionStage<?>> operation;
  private final AtomicInteger toBegin;
  private final CountDownLatch answered;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  public Outstanding(Supplier<? extends CompletionStage<?>> operation, int operations) {
    this.operation = operation;
    this.toBegin = new AtomicInteger(operations);
    this.answered = new CountDownLatch(operations);
  }

  /** Begins no more. */
  public void stop() {
    for (int left = toBegin.getAndSet(0); left > 0; left--) {
      answered.countDown();
    }
  }

  /** Seconds until all are answered. */
  public double run(int underWay) throws InterruptedException {
    long began = System.nanoTime();
    for (int i = 0; i < underWay; i++) {
      next();
    }
    answered.await();
    double seconds = (System.nanoTime() - began) / 1e9;
    if (failure.get() != null) {
      throw new IllegalStateException("an operation failed", failure.get());
    }
    return seconds;
  }

  private void next() {
    if (toBegin.getAndDecrement() > 0) {
      operation.get().whenComplete((answer, failed) -> {
        if (failed != null) {
          failure.compareAndSet(null, failed);
        }
        answered.countDown();
        next();
      });
    }
  }
}
