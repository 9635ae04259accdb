package io.miso.bench.sites;

import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.CallerThreads;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.IOUtils;

/** The callers of one contender. Each kind of request has its own, so that blocked writes delay no read. */
final class Load {
  static final int TIMEOUT_MS = 1_000;

  /** A caller sends one request at a random time in its half of each period, which leaves time for a round trip. */
  private static final int PERIOD_MS = 100;

  private final long originNanos;
  private final Phase run;
  private final Map<Request, CallerThreads<List<Served>>> callers = new EnumMap<>(Request.class);
  private final AtomicLong salesSent = new AtomicLong();

  /** @param originNanos the value of {@link System#nanoTime} at the end of the warm-up */
  Load(long originNanos, Phase run) {
    this.originNanos = originNanos;
    this.run = run;
  }

  void start(Deployment deployment) {
    SplittableRandom seeds = new SplittableRandom(deployment.machine().number());
    for (Request request : Request.values()) {
      List<SplittableRandom> randoms = Stream.generate(seeds::split)
          .limit(request.perSecond * PERIOD_MS / 1_000)
          .toList();
      callers.put(
          request,
          CallerThreads.start(
              randoms.size(),
              i -> call(
                  request, request.server(deployment), (i % 2) * PERIOD_MS / 2.0, randoms.get(i))));
    }
  }

  /** Waits for the end of the run, and returns the requests that were served. Fails if a server has replied with an error. */
  Map<Request, List<Served>> await() throws ExecutionException, InterruptedException {
    Map<Request, List<Served>> all = new EnumMap<>(Request.class);
    for (var kind : callers.entrySet()) {
      all.put(
          kind.getKey(), kind.getValue().await().stream().flatMap(List::stream).toList());
    }
    return all;
  }

  /** Includes the sales that have timed out, which a server may have applied. */
  long salesSent() {
    return salesSent.get();
  }

  private List<Served> call(
      Request request, HostAndPort server, double offsetMs, SplittableRandom random) {
    List<Served> served = new ArrayList<>();
    Jedis connection = null;
    for (long period = run.from() * 1_000L; period < run.until() * 1_000L; period += PERIOD_MS) {
      double dueMs = period + offsetMs + random.nextDouble(PERIOD_MS / 2.0);
      Wait.untilNanoTime(originNanos + (long) (dueMs * 1e6));
      // Otherwise a caller with a backlog would send only requests that are about to time out.
      if (nowMs() > dueMs + TIMEOUT_MS / 2.0) {
        continue;
      }
      try {
        if (connection == null) {
          connection = RedisClients.connect(server.getHost(), server.getPort(), TIMEOUT_MS);
        }
        salesSent.addAndGet(request == Request.SALE ? 1 : 0);
        double sentMs = nowMs();
        long count = request.send(connection, random.nextInt(Request.ITEMS), random);
        Served reply = new Served(dueMs, sentMs, nowMs(), count);
        if (reply.latencyMs() <= TIMEOUT_MS) {
          served.add(reply);
        }
      } catch (JedisConnectionException notServed) {
        IOUtils.closeQuietly(connection);
        connection = null;
      }
    }
    IOUtils.closeQuietly(connection);
    return served;
  }

  private double nowMs() {
    return Wait.millisSince(originNanos);
  }
}
