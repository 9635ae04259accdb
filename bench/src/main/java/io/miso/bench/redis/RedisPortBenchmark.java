package io.miso.bench.redis;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs {@code redis-benchmark -r 100000 -c 50} against a daemon with default settings, and against Redis with {@code appendfsync everysec}. */
public final class RedisPortBenchmark {

  private static final String MISO = "MISO";
  private static final String REDIS = "Redis";
  private static final List<String> COMMANDS = List.of("SET", "GET", "INCR", "HSET", "ZADD");

  private record Load(String label, int pipeline, int requests, double target) {}

  private static final List<Load> LOADS =
      List.of(new Load("", 1, 100_000, 0.9), new Load(", pipelines of 16", 16, 480_000, 0.6));

  private final Report report;
  private final int warmup;
  private final int rounds;
  private final List<String> commands;
  private final Map<Integer, Long> incrementsByPort = new HashMap<>();

  private RedisPortBenchmark(Report report, Arguments arguments) {
    this.report = report;
    this.warmup = report.setting("warmup", arguments.number("--warmup", 0, 2));
    this.rounds = report.setting("rounds", arguments.number("--rounds", 1, 5));
    this.commands = arguments.choose("--command", COMMANDS, COMMANDS);
  }

  public static void main(String[] args) {
    Report.of(report -> new RedisPortBenchmark(
            report, new Arguments(Set.of("--rounds", "--warmup", "--command"), args))
        .run());
  }

  private void run() throws Exception {
    report.setting("Redis", RedisServer.version("redis-server"));
    try (RedisServer redis = RedisServer.start(
            "redis-server", List.of("--appendonly", "yes", "--appendfsync", "everysec"));
        Daemon daemon = new Daemon().withRedisPort().start()) {
      int port = daemon.redisPort();
      // redis-benchmark would wait for ever if the port were closed.
      checkCounters(port);
      for (String command : commands) {
        for (Load load : LOADS) {
          compare(command, load, port, redis.port());
        }
      }
      checkCounters(port);
      checkCounters(redis.port());
    }
  }

  private void compare(String command, Load load, int misoPort, int redisPort) throws Exception {
    String name = command + load.label();
    report.progress(name);
    Turns<String, Double> turns = new Turns<String, Double>()
        .add(MISO, () -> requestsPerSecond(misoPort, command, load))
        .add(REDIS, () -> requestsPerSecond(redisPort, command, load))
        .run(report, warmup, rounds);
    turns.table(report, name, name, Map.of("requests/s", Double::doubleValue));
    report.atLeast(
        name + ": Redis port / Redis",
        turns.ratio(MISO, REDIS, Double::doubleValue),
        load.target());
  }

  private double requestsPerSecond(int port, String command, Load load)
      throws IOException, InterruptedException {
    if (command.equals("INCR")) {
      incrementsByPort.merge(port, (long) load.requests(), Long::sum);
    }
    return RedisBenchmarkTool.requestsPerSecond(port, command, load.pipeline(), load.requests());
  }

  private void checkCounters(int port) {
    Report.require(
        "the sum of the counters",
        RedisBenchmarkTool.sumOfCounters(port),
        incrementsByPort.getOrDefault(port, 0L));
  }
}
