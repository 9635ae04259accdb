package io.miso.node;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats a task on a thread of its own, so that the task and the node's dispatchers cannot stall each other. */
final class PollingThread {
  private PollingThread() {}

  /** Starts the thread, which ends with the given stage. */
  static void start(String name, Duration interval, CompletionStage<?> end, Runnable task) {
    CountDownLatch stopped = new CountDownLatch(1);
    end.thenRun(stopped::countDown);
    Thread thread = new Thread(() -> repeatUntil(stopped, interval, task), name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void repeatUntil(CountDownLatch stopped, Duration interval, Runnable task) {
    try {
      while (!stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
        task.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
