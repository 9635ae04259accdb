package io.miso.bench.writers;

import io.miso.bench.comparison.Wait;
import io.miso.bench.load.CallerThreads;
import io.miso.bench.load.Timer;
import io.miso.bench.report.Report;
import io.miso.sdk.MisoException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * One workload on fresh servers, from their start to the check of their data.
 *
 * @param usage during the warm measurement
 * @param syncSeconds from the end of the load until all servers had all writes
 */
record Run(Schedule schedule, Tally tally, Usage usage, double syncSeconds, int equalKeys) {
  private static final int LONG_LIVED_REQUESTS = 2_000;

  static Run of(Product product, Workload workload, Options options, Schedule schedule)
      throws Exception {
    try (Cluster cluster = new Cluster(product, workload)) {
      cluster.synchronize(options.nodes());
      if (options.isPeerOffline()) {
        cluster.killLast();
      }
      List<Client> writers = cluster.writers();
      List<Runnable> callers = IntStream.range(0, schedule.callers())
          .mapToObj(
              i -> writers.get(i % writers.size()).caller(new Traffic(workload, options.data(), i)))
          .toList();
      Tally tally = new Tally();
      Usage usage = load(cluster, callers, schedule, tally);
      if (workload.hasShortTtls()) {
        for (int i = 0; i < writers.size(); i++) {
          writeLongLived(
              writers.get(i).caller(Traffic.longLived(workload, options.data(), i)), tally);
        }
      }
      long end = System.nanoTime();
      cluster.synchronize(options.nodes());
      double syncSeconds = Wait.millisSince(end) / 1_000;
      return new Run(schedule, tally, usage, syncSeconds, check(cluster, workload, tally));
    }
  }

  /** Checks the data of synchronized servers, and returns the number of keys that were compared. */
  static int check(Cluster cluster, Workload workload, Tally tally) {
    List<String> values = Equality.await(
        cluster.clients(),
        System::currentTimeMillis,
        cluster.syncsAllKeys() ? Duration.ZERO : Client.TIMEOUT);
    if (workload == Workload.COUNTERS) {
      checkSum(values, tally);
    }
    return values.size();
  }

  private static Usage load(Cluster cluster, List<Runnable> callers, Schedule schedule, Tally total)
      throws Exception {
    // The garbage of the previous check must not pause this run's callers.
    System.gc();
    Optional<LagProbe> probe = lagProbe(cluster.clients(), schedule);
    Timer timer = Timer.start();
    CallerThreads<Tally> tallies =
        CallerThreads.start(callers.size(), i -> schedule.run(i, callers.get(i), timer));
    CallerThreads<Histogram> lags =
        CallerThreads.start(probe.isPresent() ? 1 : 0, i -> probe.orElseThrow().run(timer));
    timer.sleepUntil(TimeUnit.SECONDS.toNanos(schedule.warmupSeconds()));
    Usage before = cluster.usage();
    tallies.await().forEach(total::add);
    Usage usage = cluster.usage().since(before);
    lags.await().forEach(total.lag::add);
    return usage;
  }

  /** Only a run at a fixed rate on the Redis protocol has a probe, and only if a second server is online. */
  private static Optional<LagProbe> lagProbe(List<Client> clients, Schedule schedule) {
    return schedule.rate() > 0
            && clients.size() > 1
            && clients.get(0) instanceof RedisClient from
            && clients.get(1) instanceof RedisClient to
        ? Optional.of(new LagProbe(from, to, schedule))
        : Optional.empty();
  }

  /** Gives the check keys to compare, however long the servers take to catch up. Only the errors count. */
  private static void writeLongLived(Runnable caller, Tally tally) {
    for (int i = 0; i < LONG_LIVED_REQUESTS; i++) {
      try {
        caller.run();
      } catch (JedisDataException | MisoException e) {
        tally.failed(e);
      }
    }
  }

  /** An increment that ended with an error may have been applied. */
  private static void checkSum(List<String> counters, Tally tally) {
    long sum = counters.stream().mapToLong(Long::parseLong).sum();
    long unconfirmed = Math.max(0, Math.min(tally.errors, sum - tally.successes));
    Report.require("the sum of the counters", sum, tally.successes + unconfirmed);
  }

  double coldPerSecond() {
    return (double) tally.cold.getTotalCount() / schedule.coldSeconds();
  }

  double warmPerSecond() {
    return (double) tally.warm.getTotalCount()
        / (schedule.totalSeconds() - schedule.warmupSeconds());
  }

  double coldP99Ms() {
    return tally.cold.getValueAtPercentile(99) / 1e6;
  }

  double warmMs(double percentile) {
    return tally.warm.getValueAtPercentile(percentile) / 1e6;
  }

  double lagMs(double percentile) {
    return tally.lag.getValueAtPercentile(percentile) / 1e6;
  }

  double cpuMicros() {
    return perRequest(usage.cpuMicros());
  }

  double clientCpuMicros() {
    return perRequest(usage.clientCpuMicros());
  }

  double diskBytes() {
    return perRequest(usage.diskBytes());
  }

  double residentMegabytes() {
    return usage.residentBytes() / 1e6;
  }

  private double perRequest(long total) {
    return (double) total / Math.max(1, tally.warm.getTotalCount());
  }
}
