package io.miso.node.storage.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs the background work of a store. A task may block without delaying the others. */
@FunctionalInterface
interface Scheduler {

  /** Runs a task once, and never within this call. */
  void after(long delayMs, Runnable task);

  /** Returns a scheduler whose threads end when they have no work. */
  static Scheduler onOwnThreads() {
    Executor threads = Executors.newCachedThreadPool(task -> {
      Thread thread = new Thread(task, "miso-store");
      thread.setDaemon(true);
      return thread;
    });
    return (delayMs, task) -> CompletableFuture.delayedExecutor(
            delayMs, TimeUnit.MILLISECONDS, threads)
        .execute(task);
  }
}
