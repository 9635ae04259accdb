package io.miso.bench.unary;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Measurement;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/** Measures the servers of every {@link Mode} side by side. */
public final class UnaryBenchmark {
  private static final Pattern LISTENING = Pattern.compile(UnaryServer.LISTENING + "(\\d+)");

  /** How many turns each server gets in a round, so that a busy moment of the machine does not fall on one alone. */
  private static final int SLICES = 4;

  private UnaryBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> run(report, report.setting("options", Options.parse(args))));
  }

  private static void run(Report report, Options options) throws Exception {
    H2load h2load =
        new H2load(Files.write(Daemon.directory().resolve("request"), CounterClient.body()));
    List<String> jvmArguments =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    jvmArguments.addAll(options.jvmArguments());
    long requests = options.requests() / SLICES;
    Turns<Mode, Measurement> turns = new Turns<>();
    int nodePort = 0;
    for (Mode mode : Mode.values()) {
      List<String> command = MeasuredProcess.java(jvmArguments, UnaryServer.class, mode.label());
      MeasuredProcess server = MeasuredProcess.start(
              mode.label(), new ProcessBuilder(command), LISTENING)
          .telling(System.err::println);
      try (CounterClient client = new CounterClient(server.port())) {
        client.add();
      }
      nodePort = mode == Mode.NODE ? server.port() : nodePort;
      turns.add(mode, () -> slice(h2load, mode, server, requests));
    }
    turns.run(report, SLICES * options.warmupRounds(), SLICES * options.rounds());
    try (CounterClient client = new CounterClient(nodePort)) {
      Report.require(
          "the node",
          client.value(),
          1 + requests * SLICES * (options.warmupRounds() + options.rounds()));
    }
    Map<String, ToDoubleFunction<Measurement>> columns = new LinkedHashMap<>();
    columns.put("requests/s", Measurement::requestsPerSecond);
    columns.put("CPU per request, µs", Measurement::cpuMicros);
    turns.show(report, "requests", "server", columns);
    report.atLeast(
        "throughput: MISO / Akka gRPC with an empty actor",
        turns.ratio(Mode.NODE, Mode.ACTOR, Measurement::requestsPerSecond),
        0.97);
    report.atLeast(
        "throughput: MISO / bare Akka gRPC",
        turns.ratio(Mode.NODE, Mode.BARE, Measurement::requestsPerSecond),
        0.95);
  }

  /** A request that gRPC refused has HTTP status 200 too, but no message in its answer. */
  private static Measurement slice(H2load h2load, Mode mode, MeasuredProcess server, long requests)
      throws IOException, InterruptedException {
    Duration before = server.cpu();
    H2load.Run run = h2load.run(server.port(), CounterClient.method(), requests);
    Duration used = server.cpu().minus(before);
    Report.require("the count of answers of " + mode, run.succeeded(), requests);
    if (run.dataBytes()
        < requests * CounterClient.answerBytes(mode == Mode.NODE ? 1 : ReferenceServer.VALUE)) {
      throw new IllegalStateException(mode + " answers without a message");
    }
    return new Measurement(requests, requests / run.requestsPerSecond(), used.toNanos() / 1e9);
  }
}
