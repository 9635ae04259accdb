package io.miso.bench.writers;

import io.miso.sdk.MisoException;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * When the requests of a run are due, and which of them are measured.
 *
 * @param rate the requests per second of all callers, or 0 for full speed
 * @param coldSeconds the end of the measurement that begins with the run
 * @param warmupSeconds the start of the measurement that ends with the run
 */
record Schedule(int callers, int rate, int coldSeconds, int warmupSeconds, int totalSeconds) {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** The nanoseconds since the start of the run. */
  interface Timer {
    long now();

    void sleepUntil(long nanos);
  }

  static Schedule of(Options options, boolean isPaced) {
    int total = options.warmup() + options.seconds();
    return new Schedule(
        options.callers(),
        isPaced ? options.rate() : 0,
        Math.min(total, isPaced ? 30 : 15),
        options.warmup(),
        total);
  }

  /** Runs one caller. A latency counts from the time the request was due, so a stall counts for every request that it delays. */
  Tally run(int caller, Runnable request, Timer timer) {
    Tally tally = new Tally();
    for (long number = caller; ; number += callers) {
      long due = due(number, timer);
      if (due >= totalSeconds * SECOND) {
        return tally;
      }
      timer.sleepUntil(due);
      try {
        request.run();
        tally.succeeded(
            timer.now() - due, due < coldSeconds * SECOND, due >= warmupSeconds * SECOND);
      } catch (JedisDataException | MisoException e) {
        tally.failed(e);
      }
    }
  }

  /** Runs one caller, but drops the requests that are overdue at the end, and throws at the first error. Returns the number of requests sent. */
  long runUntilEnd(int caller, Runnable request, Timer timer) {
    for (long sent = 0; ; sent++) {
      long due = due(caller + sent * callers, timer);
      if (Math.max(due, timer.now()) >= totalSeconds * SECOND) {
        return sent;
      }
      timer.sleepUntil(due);
      request.run();
    }
  }

  private long due(long number, Timer timer) {
    return rate == 0 ? timer.now() : number * SECOND / rate;
  }
}
