package io.miso.bench.memory;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.Jedis;

/** What many keys cost: their memory beside Valkey's, and how long commands over all of them delay another client. */
public final class KeysBenchmark {
  /** The writes before the first measurement, so that classes and buffers of fixed size are not counted. */
  private static final int WARM_UP_KEYS = 20_000;

  /** Lets the daemons send their changes, and release them from their queues. */
  private static final long SETTLE_SECONDS = 5;

  private static final int LARGER = 10;

  private final Report report;
  private final int keys;
  private final String program = Objects.requireNonNull(System.getenv("BENCH_BASELINE"));
  private final String versus = "MISO / " + RedisServer.product(program);

  private KeysBenchmark(Report report, String... args) {
    this.report = report;
    this.keys =
        report.setting("keys", new Arguments(Set.of("--keys"), args).number("--keys", 2, 200_000));
  }

  public static void main(String[] args) {
    Report.of(report -> {
      KeysBenchmark benchmark = new KeysBenchmark(report, args);
      benchmark.compareMemory();
      benchmark.compareWaits();
    });
  }

  private void compareMemory() throws Exception {
    report.setting("baseline", RedisServer.version(program));
    Table table = report.table(versus, "bytes");
    try (RedisServer server = RedisServer.start(program, List.of());
        Jedis baseline = RedisClients.connect("127.0.0.1", server.port(), Daemon.REDIS_TIMEOUT_MS);
        Daemon measured = new Daemon().withRedisPort().start();
        Daemon peer = new Daemon().withRedisPort().withSeeds(List.of(measured)).start();
        Jedis first = measured.connectRedis();
        Jedis second = peer.connectRedis()) {
      List<Jedis> writers = List.of(first, second);
      write(KeyShape.STRING, writers, keys, keys + WARM_UP_KEYS);
      for (KeyShape shape : KeyShape.values()) {
        report.progress(shape.label);
        long before = heapBytes(measured);
        long baselineBefore = usedMemory(baseline);
        write(shape, writers, 0, keys);
        shape.write(baseline, 0, keys);
        double bytes = (double) (heapBytes(measured) - before) / keys;
        double baselineBytes = (double) (usedMemory(baseline) - baselineBefore) / keys;
        table.row(shape.label, Table.text(bytes) + " / " + Table.text(baselineBytes));
        report.atMost(
            "memory per " + shape.label + ": " + versus,
            Series.of(bytes / baselineBytes),
            shape.target);
      }
      Report.require("keys", first.dbSize(), baseline.dbSize() + WARM_UP_KEYS);
      Report.require("members", first.scard("set") + first.zcard("sorted"), 2L * keys);
    }
  }

  /** Each daemon writes half of the keys. */
  private static void write(KeyShape shape, List<Jedis> writers, int from, int to)
      throws Exception {
    shape.write(writers.get(0), from, (from + to) / 2);
    shape.write(writers.get(1), (from + to) / 2, to);
    for (Jedis writer : writers) {
      Wait.until(
          "the peer has all writes",
          Duration.ofMillis(50),
          () -> writer.waitReplicas(1, 10_000) == 1);
    }
    // A sorted set builds its order at the first range query.
    writers.get(0).zrange("sorted", 0, 0);
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
  }

  /** Returns the live heap after a full collection. */
  private static long heapBytes(Daemon daemon) throws IOException, InterruptedException {
    // The collector fills some gaps with dead objects instead of compacting them.
    return new JvmMemory(daemon.process().pid())
        .heapByClass().entrySet().stream()
            .filter(each -> !each.getKey().contains("jdk.internal.vm.Filler"))
            .mapToLong(Map.Entry::getValue)
            .sum();
  }

  private static long usedMemory(Jedis server) {
    String field = "used_memory:";
    return server
        .info("memory")
        .lines()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.substring(field.length())))
        .findFirst()
        .orElseThrow();
  }

  private void compareWaits() throws IOException {
    try (Daemon daemon = new Daemon().withRedisPort().start();
        Jedis client = daemon.connectRedis();
        Jedis other = daemon.connectRedis()) {
      other.select(1);
      var unusedWarmUp = waits(client, other, keys);
      Waits few = waits(client, other, keys);
      Waits many = waits(client, other, LARGER * keys);
      Table table = report.table("keys", "longest wait during `SCAN`, ms", "during `FLUSHALL`, ms");
      table.row(keys, few.scanMs(), few.flushMs());
      table.row(LARGER * keys, many.scanMs(), many.flushMs());
      String sizes = Table.text(LARGER * keys) + " keys / " + Table.text(keys);
      report.atMost(
          "longest wait during `SCAN`: " + sizes, Series.of(many.scanMs() / few.scanMs()), 2);
      report.atMost(
          "longest wait during `FLUSHALL`: " + sizes, Series.of(many.flushMs() / few.flushMs()), 2);
    }
  }

  private Waits waits(Jedis client, Jedis other, int count) {
    report.progress("waits with " + Table.text(count) + " keys");
    KeyShape.STRING.write(client, 0, count);
    return Waits.of(client, new WaitProbe(other, Duration.ZERO), count);
  }
}
