package io.miso.bench.session;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Options;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.report.Turns;
import io.miso.bench.session.Contender.Calls;
import io.miso.bench.session.Contender.Load;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Measures one session with a daemon: one caller that waits for each answer, beside the same on a stream that echoes; and many operations under way, beside that
 * stream, Redis and Valkey with as many. Servers and clients have processes of their own.
 */
public final class SessionBenchmark {
  /** A daemon compiles what it has done some 50,000 times. */
  private static final Options DEFAULTS = new Options(11, 8, 10_000, 2_000_000);

  private static final String MISO = "MISO";
  private static final String ECHO = "gRPC echo server";
  private static final String REDIS = "Redis";

  /** As many as {@link Redis} has. */
  static final int UNDER_WAY = 800;

  private SessionBenchmark() {}

  /** Takes the launcher of a daemon, the program of Valkey or an empty word, then options. */
  public static void main(String[] args) {
    Report.of(report -> {
      Options options = report.setting(
          "options", Options.parse(DEFAULTS, Arrays.copyOfRange(args, 2, args.length)));
      report.setting("storage mode", Daemon.storage());
      Contender miso = Contender.of("miso", Daemon.start(Path.of(args[0])));
      Map<String, Redis> others = new TreeMap<>();
      for (Map.Entry<String, String> other :
          Map.of(REDIS, "redis-server", "Valkey", args[1]).entrySet()) {
        if (!other.getValue().isEmpty()) {
          report.setting(other.getKey(), RedisServer.version(other.getValue()));
          others.put(other.getKey(), new Redis(other.getValue()));
        }
      }
      List<String> server = MeasuredProcess.java(
          ManagementFactory.getRuntimeMXBean().getInputArguments(), EchoServer.class);
      Contender echo = Contender.of(
          "echo",
          MeasuredProcess.start("echo server", new ProcessBuilder(server), EchoServer.READY));
      blocking(report, options, miso, echo);
      underWay(report, options, miso, echo, others);
      long rounds = (long) options.warmupRounds() + options.rounds();
      Report.require(
          MISO,
          Long.parseLong(miso.client().ask(SessionClient.VALUE)),
          rounds * (options.calls() + options.operations()));
      for (Map.Entry<String, Redis> other : others.entrySet()) {
        Report.require(other.getKey(), other.getValue().value(), rounds * options.operations());
      }
    });
  }

  private static void blocking(Report report, Options options, Contender miso, Contender echo)
      throws Exception {
    Turns<String, Calls> turns = new Turns<String, Calls>()
        .add(MISO, () -> miso.call(options.calls()))
        .add(ECHO, () -> echo.call(options.calls()))
        .run(report, options.warmupRounds(), options.rounds());
    ToDoubleFunction<Calls> median = calls -> calls.latencies().median();
    Map<String, ToDoubleFunction<Calls>> columns = new LinkedHashMap<>();
    columns.put("blocking call, p50, µs", median);
    columns.put("p99, µs", calls -> calls.latencies().percentile99());
    columns.put("client and server CPU per call, µs", Calls::cpuMicros);
    turns.show(report, "blocking", "", columns);
    report.atMost(
        "latency of a blocking `add`, p50: daemon / gRPC echo server",
        turns.ratio(MISO, ECHO, median),
        1.3);
    report.headline(turns.medians(MISO, ECHO, median) + " µs");
  }

  private static void underWay(
      Report report, Options options, Contender miso, Contender echo, Map<String, Redis> others)
      throws Exception {
    Turns<String, Load> turns = new Turns<String, Load>()
        .add(MISO, () -> miso.load(options.operations(), UNDER_WAY))
        .add(ECHO, () -> echo.load(options.operations(), UNDER_WAY));
    others.forEach((name, redis) -> turns.add(name, () -> redis.load(options.operations())));
    turns.run(report, options.warmupRounds(), options.rounds());
    Map<String, ToDoubleFunction<Load>> columns = new LinkedHashMap<>();
    columns.put("800 in flight, ops/s", Load::perSecond);
    columns.put("server CPU per op, µs", Load::serverCpuMicros);
    turns.show(report, "load", "", columns);
    Table ceiling = report.table("", "throughput / Redis", "client CPU per op, µs");
    for (String stream : List.of(MISO, ECHO)) {
      ceiling.row(
          stream,
          turns.ratio(stream, REDIS, Load::perSecond),
          report.samples("load; " + stream + "; client", turns.of(stream, Load::clientCpuMicros)));
    }
    report.atLeast(
        "one counter, pipelined: daemon / Redis, no storage",
        turns.ratio(MISO, REDIS, Load::perSecond),
        3);
    report.headline(turns.medians(MISO, REDIS, Load::perSecond) + " ops/s");
  }
}
