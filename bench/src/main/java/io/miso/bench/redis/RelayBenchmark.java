package io.miso.bench.redis;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Compares clients of a function's primary with clients of a node that relays to it. Both daemons have the default settings. */
public final class RelayBenchmark {
  private static final String RELAYED = "through the relaying node";
  private static final String DIRECT = "on the primary";
  private static final double TARGET = 0.5;

  private record Load(String label, String command, int pipeline, int requests) {}

  private static final List<Load> LOADS = List.of(
      new Load("INCR", "INCR", 1, 100_000),
      new Load("SET", "SET", 1, 100_000),
      new Load("GET", "GET", 1, 100_000),
      new Load("INCR, pipelines of 16", "INCR", 16, 160_000));

  private final Report report;
  private final int warmup;
  private final int rounds;
  private final Daemon primary = daemon("primary");
  private final Daemon relay = daemon("relay").withSeeds(List.of(primary));
  private long increments;

  private RelayBenchmark(Report report, Arguments arguments) throws IOException {
    this.report = report;
    this.warmup = report.setting("warmup", arguments.number("--warmup", 0, 2));
    this.rounds = report.setting("rounds", arguments.number("--rounds", 1, 5));
  }

  public static void main(String[] args) {
    Report.of(report ->
        new RelayBenchmark(report, new Arguments(Set.of("--rounds", "--warmup"), args)).run());
  }

  private void run() throws Exception {
    try (primary;
        relay) {
      primary.start();
      relay.start();
      Wait.until("the primary serves", Duration.ofMillis(50), this::isServed);
      for (Load load : LOADS) {
        compare(load);
      }
      Report.require(
          "the sum of the counters",
          RedisBenchmarkTool.sumOfCounters(relay.redisPort()),
          increments);
    }
  }

  private static Daemon daemon(String name) throws IOException {
    return new Daemon().named(name).withRedisPort().set("MISO_PRIMARY", "redis=primary");
  }

  private boolean isServed() {
    try (Jedis client = relay.connectRedis()) {
      return client.ping().equals("PONG");
    } catch (JedisDataException unavailable) {
      return false;
    }
  }

  private void compare(Load load) throws Exception {
    report.progress(load.label());
    Turns<String, Double> turns = new Turns<String, Double>()
        .add(RELAYED, () -> requestsPerSecond(relay.redisPort(), load))
        .add(DIRECT, () -> requestsPerSecond(primary.redisPort(), load))
        .run(report, warmup, rounds);
    turns.table(report, load.label(), load.label(), Map.of("requests/s", Double::doubleValue));
    report.atLeast(
        load.label() + ": relayed / on the primary",
        turns.ratio(RELAYED, DIRECT, Double::doubleValue),
        TARGET);
  }

  private double requestsPerSecond(int port, Load load) throws IOException, InterruptedException {
    increments += load.command().equals("INCR") ? load.requests() : 0;
    return RedisBenchmarkTool.requestsPerSecond(
        port, load.command(), load.pipeline(), load.requests());
  }
}
