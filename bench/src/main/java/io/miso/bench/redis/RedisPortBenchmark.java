package io.miso.bench.redis;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;

/** Runs {@code redis-benchmark -r 100000 -c 50} against a daemon with default settings, and against Redis with {@code appendfsync everysec}. */
public final class RedisPortBenchmark {

  private static final String MISO = "MISO";
  private static final String REDIS = "Redis";
  private static final List<String> COMMANDS = List.of("SET", "GET", "INCR", "HSET", "ZADD");
  private static final int KEYS = 100_000;

  /** The number of requests is a multiple of the pipeline's length, so that the servers receive exactly that many. */
  private record Load(String label, int pipeline, int requests, double target) {}

  private static final List<Load> LOADS =
      List.of(new Load("", 1, 100_000, 0.9), new Load(", pipelines of 16", 16, 480_000, 0.6));

  private final Report report;
  private final int warmup;
  private final int rounds;
  private final Map<Integer, Long> incrementsByPort = new HashMap<>();

  private RedisPortBenchmark(Report report, Arguments arguments) {
    this.report = report;
    this.warmup = report.setting("warmup", arguments.number("--warmup", 0, 2));
    this.rounds = report.setting("rounds", arguments.number("--rounds", 1, 5));
  }

  public static void main(String[] args) {
    Report.of(report ->
        new RedisPortBenchmark(report, new Arguments(Set.of("--rounds", "--warmup"), args)).run());
  }

  private void run() throws Exception {
    report.setting("Redis", RedisServer.version("redis-server"));
    int port = Ports.free();
    try (RedisServer redis = RedisServer.start(
            "redis-server", List.of("--appendonly", "yes", "--appendfsync", "everysec"));
        MeasuredProcess daemon = Daemon.start(
            new ProcessBuilder(Daemon.command()),
            Daemon.directory(),
            Map.of("MISO_REDIS_PORT", Integer.toString(port)))) {
      report.progress("started " + daemon.name());
      // redis-benchmark would wait for ever if the port were closed.
      checkCounters(port);
      for (String command : COMMANDS) {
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
    report.headline(turns.medians(MISO, REDIS, Double::doubleValue) + " ops/s");
  }

  /** {@code redis-benchmark} fails if it receives an error reply. */
  private double requestsPerSecond(int port, String command, Load load)
      throws IOException, InterruptedException {
    String options = String.format(
        Locale.ROOT,
        "redis-benchmark -h 127.0.0.1 -p %d -r %d -c 50 -P %d -n %d -t %s --csv",
        port,
        KEYS,
        load.pipeline(),
        load.requests(),
        command);
    String output = MeasuredProcess.output(List.of(options.split(" ", -1)));
    if (command.equals("INCR")) {
      incrementsByPort.merge(port, (long) load.requests(), Long::sum);
    }
    return output
        .lines()
        .filter(line -> line.startsWith('"' + command + '"'))
        .map(line -> Double.parseDouble(line.split("\"", -1)[3]))
        .findFirst()
        .orElseThrow(() -> new IOException("redis-benchmark printed no result: " + output));
  }

  private void checkCounters(int port) {
    String[] keys = IntStream.range(0, KEYS)
        .mapToObj(key -> String.format(Locale.ROOT, "counter:%012d", key))
        .toArray(String[]::new);
    try (Jedis client = new Jedis("127.0.0.1", port, 60_000)) {
      long sum = client.mget(keys).stream()
          .filter(Objects::nonNull)
          .mapToLong(Long::parseLong)
          .sum();
      Report.require("the sum of the counters", sum, incrementsByPort.getOrDefault(port, 0L));
    }
  }
}
