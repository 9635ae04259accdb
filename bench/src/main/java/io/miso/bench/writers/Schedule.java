package io.miso.bench.writers;

import io.miso.bench.load.LoadDriver;
import io.miso.bench.load.Timer;
import io.miso.sdk.MisoException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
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
    LongConsumer timed = due -> {
      try {
        request.run();
        tally.succeeded(
            timer.now() - due, due < coldSeconds * SECOND, due >= warmupSeconds * SECOND);
      } catch (JedisDataException | MisoException e) {
        tally.failed(e);
      }
    };
    var unused = new LoadDriver(callers, rate, Duration.ofSeconds(totalSeconds))
        .runCaller(caller, timed, LoadDriver.Backlog.SEND, timer);
    return tally;
  }
}
