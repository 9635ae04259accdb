package io.miso.bench.failover;

import io.miso.bench.redis.RedisBenchmarkTool;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.util.HashMap;
import java.util.Map;
import redis.clients.jedis.Jedis;

/** Compares the throughput of pops with and without {@code MISO_REQUEUE}. */
final class RequeueComparison {
  private static final String WITH = "with requeueing";
  private static final String WITHOUT = "without";
  private static final String BENCHMARK_LIST = "mylist";
  private static final int CLIENTS = 32;
  private static final int POPS = 20_000;
  private static final int PUSH_PIPELINE = 25;
  private static final int WARMUP = 3;
  private static final int ROUNDS = 5;

  private RequeueComparison() {}

  static void run(Report report) throws Exception {
    Map<String, String> requeueing = new HashMap<>(MisoSet.FAILOVER);
    requeueing.put("MISO_REQUEUE", "redis");
    try (ServerSet with = new MisoSet(requeueing);
        ServerSet without = new MisoSet(MisoSet.FAILOVER)) {
      Turns<String, Double> turns = new Turns<String, Double>()
          .add(WITH, () -> popsPerSecond(with))
          .add(WITHOUT, () -> popsPerSecond(without))
          .run(report, WARMUP, ROUNDS);
      turns.table(
          report, "RPOP", "RPOP, " + CLIENTS + " clients", Map.of("pops/s", Double::doubleValue));
      report
          .table("measurement", "result")
          .row("pops/s with requeueing / without", turns.ratio(WITH, WITHOUT, Double::doubleValue));
    }
  }

  private static double popsPerSecond(ServerSet servers) throws Exception {
    Server primary = servers.awaitPrimary();
    RedisBenchmarkTool.requestsPerSecond(primary.port(), "LPUSH", CLIENTS, PUSH_PIPELINE, POPS);
    requireLength(primary, POPS);
    double rate = RedisBenchmarkTool.requestsPerSecond(primary.port(), "RPOP", CLIENTS, 1, POPS);
    requireLength(primary, 0);
    return rate;
  }

  private static void requireLength(Server primary, long length) {
    try (Jedis client = primary.connect()) {
      Report.require("the length of the list", client.llen(BENCHMARK_LIST), length);
    }
  }
}
