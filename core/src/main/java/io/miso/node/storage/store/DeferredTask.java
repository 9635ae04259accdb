package io.miso.node.storage.store;

import java.util.concurrent.atomic.AtomicBoolean;

/** A background task that runs only on request, so that an idle store has no timer. Runs do not overlap. Thread-safe. */
final class DeferredTask {
  private final Scheduler scheduler;
  private final Runnable task;
  private final AtomicBoolean requested = new AtomicBoolean();
  private boolean stopped;

  DeferredTask(Scheduler scheduler, Runnable task) {
    this.scheduler = scheduler;
    this.task = task;
  }

  /** Has a run begin after this call. The delay applies unless a run is already scheduled. Never waits. */
  void request(long delayMs) {
    if (requested.compareAndSet(false, true)) {
      scheduler.after(delayMs, this::run);
    }
  }

  /** Like {@link #request}, but the delay always applies. */
  void requestAnother(long delayMs) {
    scheduler.after(delayMs, this::run);
  }

  /** Waits for a run in progress, and prevents further runs. */
  synchronized void stop() {
    stopped = true;
  }

  private synchronized void run() {
    requested.set(false);
    if (!stopped) {
      task.run();
    }
  }
}
