package io.miso.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Sends blocking requests: each caller waits for a response before it sends its next request.
 *
 * @param rate the requests per second of all callers, or 0 for full speed
 */
public record LoadDriver(int callers, int rate, Duration length) {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** The policy for requests that are overdue at the end of a run. */
  public enum Backlog {
    SEND,
    DROP
  }

  /**
   * Runs all callers, drops their backlog at the end, and fails at an error. Returns how many requests each caller has sent.
   *
   * @param requests returns, for a caller's number, the task that sends its next request
   */
  public List<Long> run(IntFunction<Runnable> requests)
      throws ExecutionException, InterruptedException {
    Timer timer = Timer.start();
    return CallerThreads.start(callers, caller -> {
          Runnable request = requests.apply(caller);
          return runCaller(caller, due -> request.run(), Backlog.DROP, timer);
        })
        .await();
  }

  /**
   * Runs one caller on this thread, and returns how many requests it has sent.
   *
   * @param request gets the time at which it was due
   */
  public long runCaller(int caller, LongConsumer request, Backlog backlog, Timer timer) {
    long end = length.toNanos();
    for (long sent = 0; ; sent++) {
      long now = timer.now();
      long due = rate == 0 ? now : (caller + sent * callers) * SECOND / rate;
      if (due >= end || (now >= end && backlog == Backlog.DROP)) {
        return sent;
      }
      if (due > now) {
        timer.sleepUntil(due);
      }
      request.accept(due);
    }
  }
}
