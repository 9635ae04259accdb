package io.miso.bench.writers;

import io.miso.bench.load.CallerThreads;
import io.miso.bench.load.Timer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XAddParams;
import redis.clients.jedis.params.XReadParams;
import redis.clients.jedis.resps.StreamEntry;

/**
 * Measures how long a write takes to show on another server. It appends the time to a stream on
 * one server, and waits for the entry on the other with a blocking read, so it adds almost no load.
 */
final class LagProbe {
  private static final String KEY = "lag";
  private static final String FIELD = "due";

  /** A prime, so that the writes fall on every phase of a replication interval. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(47);

  private final Jedis writer;
  private final Jedis reader;
  private final long warmFromNanos;
  private final long writes;

  LagProbe(RedisClient from, RedisClient to, Schedule schedule) {
    this.writer = from.connect();
    this.reader = to.connect();
    this.warmFromNanos = TimeUnit.SECONDS.toNanos(schedule.warmupSeconds());
    this.writes = TimeUnit.SECONDS.toNanos(schedule.totalSeconds()) / PERIOD_NANOS;
  }

  /** Returns the lags during the warm measurement, in nanoseconds from the time a write was due. */
  Histogram run(Timer timer) throws ExecutionException, InterruptedException {
    CallerThreads<Histogram> reading = CallerThreads.start(1, caller -> read(timer));
    write(timer);
    Histogram lags = reading.await().get(0);
    // The check of the workload's keys cannot read a stream.
    writer.del(KEY);
    return lags;
  }

  private void write(Timer timer) {
    for (long i = 0; i < writes; i++) {
      long due = i * PERIOD_NANOS;
      timer.sleepUntil(due);
      writer.xadd(KEY, XAddParams.xAddParams(), Map.of(FIELD, Long.toString(due)));
    }
  }

  private Histogram read(Timer timer) {
    Histogram lags = new Histogram(3);
    XReadParams blocking = XReadParams.xReadParams().block((int) Client.TIMEOUT.toMillis() / 2);
    StreamEntryID last = new StreamEntryID();
    for (long seen = 0; seen < writes; ) {
      List<Map.Entry<String, List<StreamEntry>>> reply = reader.xread(blocking, Map.of(KEY, last));
      if (reply == null) {
        throw new IllegalStateException(
            "the second server got only " + seen + " of " + writes + " stream entries");
      }
      for (StreamEntry entry : reply.get(0).getValue()) {
        long due = Long.parseLong(entry.getFields().get(FIELD));
        if (due >= warmFromNanos) {
          lags.recordValue(timer.now() - due);
        }
        last = entry.getID();
        seen++;
      }
    }
    return lags;
  }
}
