package io.miso.bench.failover;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.redis.RedisBenchmarkTool;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures how long a failover interrupts writes, how long a returning node needs, and what the standby costs in throughput. */
public final class FailoverBenchmark {
  private static final List<String> PARTS = List.of("outages", "catch-up", "throughput", "requeue");
  private static final String AUTOMATIC = "with failover";
  private static final String MANUAL = "manual primary, mode sync";
  private static final int CLIENTS = 32;
  private static final int REQUESTS = 30_000;
  private static final int WARMUP = 3;
  private static final int THROUGHPUT_ROUNDS = 5;
  private static final double TARGET = 0.5;

  private FailoverBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(Set.of("--rounds", "--keys", "--part"), args);
      int rounds = report.setting("rounds", arguments.number("--rounds", 1, 3));
      int keys = report.setting(
          "keys", arguments.number("--keys", OutageComparison.FEW_KEYS + 1, 1_000_000));
      List<String> parts = arguments.choose("--part", PARTS, PARTS);
      if (parts.contains("outages")) {
        report.setting("valkey", RedisServer.version(SentinelSet.PROGRAM));
        new OutageComparison(report, rounds, keys).run();
      }
      if (parts.contains("catch-up")) {
        CatchUpComparison.run(report, rounds, keys);
      }
      if (parts.contains("throughput")) {
        compareThroughput(report);
      }
      if (parts.contains("requeue")) {
        RequeueComparison.run(report);
      }
    });
  }

  private static void compareThroughput(Report report) throws Exception {
    try (ServerSet automatic = new MisoSet(MisoSet.FAILOVER);
        ServerSet manual = new MisoSet(MisoSet.MANUAL)) {
      for (String command : List.of("INCR", "SET", "GET")) {
        Turns<String, Double> turns = new Turns<String, Double>()
            .add(AUTOMATIC, () -> requestsPerSecond(automatic, command))
            .add(MANUAL, () -> requestsPerSecond(manual, command))
            .run(report, WARMUP, THROUGHPUT_ROUNDS);
        report.progress(
            command + ": " + turns.medians(AUTOMATIC, MANUAL, Double::doubleValue) + " requests/s");
        turns.table(
            report,
            command,
            command + ", " + CLIENTS + " clients",
            Map.of("requests/s", Double::doubleValue));
        report.atLeast(
            command + ": throughput with failover / manual primary",
            turns.ratio(AUTOMATIC, MANUAL, Double::doubleValue),
            TARGET);
      }
      for (ServerSet servers : List.of(automatic, manual)) {
        Report.require(
            "the sum of the counters",
            RedisBenchmarkTool.sumOfCounters(servers.awaitPrimary().port()),
            (long) REQUESTS * (WARMUP + THROUGHPUT_ROUNDS));
      }
    }
  }

  private static double requestsPerSecond(ServerSet servers, String command) throws Exception {
    return RedisBenchmarkTool.requestsPerSecond(
        servers.awaitPrimary().port(), command, CLIENTS, 1, REQUESTS);
  }
}
