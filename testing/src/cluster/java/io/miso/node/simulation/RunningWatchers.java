package io.miso.node.simulation;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the callbacks of watches, which run on the SDK's threads, so that virtual time waits for them. Thread-safe.
 *
 * <p>A callback may block on something that only the test releases. The simulation therefore continues beside a callback that has not run for a second of real time.
 */
final class RunningWatchers {
  private static final int BLOCKED_AFTER_MS = 1_000;
  private static final int BUSY_LIMIT_MS = 30_000;

  private static final class Callback {
    /** Null until the callback starts. */
    private @Nullable Thread thread;

    private int blockedMs;
  }

  private final Set<Callback> running = new HashSet<>();
  private final Predicate<Thread> waitsForNode;
  private long events;

  /** @param waitsForNode returns true if a thread waits for the response of a simulated node */
  RunningWatchers(Predicate<Thread> waitsForNode) {
    this.waitsForNode = waitsForNode;
  }

  Executor track(Executor threads) {
    return task -> {
      Callback callback = queued();
      try {
        threads.execute(() -> run(callback, task));
      } catch (RejectedExecutionException e) {
        ended(callback);
        throw e;
      }
    };
  }

  private synchronized Callback queued() {
    Callback callback = new Callback();
    running.add(callback);
    return callback;
  }

  private void run(Callback callback, Runnable task) {
    synchronized (this) {
      callback.thread = Thread.currentThread();
    }
    try {
      task.run();
    } finally {
      ended(callback);
    }
  }

  private synchronized void ended(Callback callback) {
    running.remove(callback);
    events++;
    notifyAll();
  }

  /** Notes that the current thread has called a node. */
  synchronized void called() {
    if (running.stream().anyMatch(callback -> Thread.currentThread().equals(callback.thread))) {
      events++;
    }
  }

  /** Returns a number that changes whenever a callback may have given the actors work. */
  synchronized long events() {
    return events;
  }

  /** Makes the simulation wait for the blocked callbacks again, because the test may have released them. */
  synchronized void retryBlocked() {
    running.forEach(callback -> callback.blockedMs = 0);
  }

  synchronized boolean anyWaitsForNode() {
    return running.stream()
        .anyMatch(callback -> callback.thread != null && waitsForNode.test(callback.thread));
  }

  /** Waits until each callback has returned, waits for a node, or is blocked. */
  synchronized void awaitIdle() {
    for (int waitedMs = 0; running.stream().anyMatch(this::isBusy); waitedMs++) {
      if (waitedMs > BUSY_LIMIT_MS) {
        throw new AssertionError("a watcher did not return within 30 s of real time");
      }
      try {
        wait(1);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
      running.forEach(this::sample);
    }
  }

  private void sample(Callback callback) {
    Thread thread = callback.thread;
    boolean isBlocked =
        thread != null && thread.getState() != Thread.State.RUNNABLE && !waitsForNode.test(thread);
    callback.blockedMs = isBlocked ? callback.blockedMs + 1 : 0;
  }

  private boolean isBusy(Callback callback) {
    Thread thread = callback.thread;
    return thread == null
        || !(thread.equals(Thread.currentThread())
            || callback.blockedMs >= BLOCKED_AFTER_MS
            || waitsForNode.test(thread));
  }
}
