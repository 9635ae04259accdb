package io.miso.bench.memory;

import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** The baseline of a catch-up: a full resynchronisation of an empty Redis replica. Both servers write an append-only file. */
final class RedisResync {
  private static final int ROUNDS = 5;
  private static final int PIPELINE = 1_000;
  private static final int TIMEOUT_MS = 60_000;

  private RedisResync() {}

  /** Returns the seconds of each round, from {@code REPLICAOF} until the replica has loaded all counters. */
  static Series seconds(int counters) throws Exception {
    try (RedisServer server = start();
        Jedis primary = connect(server)) {
      try (Pipeline pipeline = primary.pipelined()) {
        for (int number = 0; number < counters; number++) {
          pipeline.incr("counter-" + number);
          if (number % PIPELINE == 0) {
            pipeline.sync();
          }
        }
      }
      double[] seconds = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        seconds[round] = resync(server, counters);
      }
      return Series.of(seconds);
    }
  }

  private static double resync(RedisServer primary, int counters) throws Exception {
    try (RedisServer server = start();
        Jedis replica = connect(server)) {
      long began = System.nanoTime();
      replica.replicaof("127.0.0.1", primary.port());
      Wait.until(
          "the Redis replica is in sync",
          Duration.ofMillis(5),
          () -> replica.info("replication").contains("master_link_status:up"));
      double seconds = Wait.millisSince(began) / 1e3;
      Report.require("the number of keys on the Redis replica", replica.dbSize(), counters);
      // Redis ignores SIGTERM while it writes its first append-only file.
      replica.configSet("appendonly", "no");
      return seconds;
    }
  }

  private static RedisServer start() throws IOException {
    return RedisServer.start(
        "redis-server", List.of("--appendonly", "yes", "--repl-diskless-sync-delay", "0"));
  }

  private static Jedis connect(RedisServer server) {
    return RedisClients.connect("127.0.0.1", server.port(), TIMEOUT_MS);
  }
}
