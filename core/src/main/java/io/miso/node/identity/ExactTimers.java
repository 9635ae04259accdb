package io.miso.node.identity;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The precise timers of this process. A busy node starts hundreds per second and cancels most of them. Unlike that of {@code CompletableFuture.delayedExecutor}, this
 * thread wakes only for the earliest timer. Thread-safe.
 */
public final class ExactTimers {
  private static final long IDLE_SECONDS = 10;
  private static final ScheduledThreadPoolExecutor EXECUTOR = newExecutor();

  private ExactTimers() {}

  private static ScheduledThreadPoolExecutor newExecutor() {
    ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, task -> {
      Thread thread = new Thread(task, "exact-timers");
      thread.setDaemon(true);
      return thread;
    });
    executor.setRemoveOnCancelPolicy(true);
    executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /** Runs a short action after a delay, unless the result is cancelled before. */
  public static Future<?> schedule(long delay, TimeUnit unit, Runnable action) {
    return EXECUTOR.schedule(action, delay, unit);
  }

  /** Runs a short action after a delay, unless the result is completed or cancelled before. */
  public static CompletableFuture<Void> after(long delay, TimeUnit unit, Runnable action) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    return timer.completeAsync(
        () -> {
          action.run();
          return null;
        },
        task -> {
          Future<?> scheduled = schedule(delay, unit, task);
          var unused = timer.whenComplete((done, failure) -> scheduled.cancel(false));
        });
  }
}
