package io.miso.bench.writers;

import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Runs each workload on the baseline and on daemons, and reports the figures and their ratios. */
public final class WritersBenchmark {
  private static final int CLIENT_WARMUP_SECONDS = 5;

  private record Pair(String name, Api client, Run miso, Run baseline) {
    String both(ToDoubleFunction<Run> figure) {
      return Table.text(figure.applyAsDouble(miso)) + " / "
          + Table.text(figure.applyAsDouble(baseline));
    }

    /** Is empty if the baseline's figure is 0, as disk bytes are on a file system in memory. */
    Optional<Series> ratio(ToDoubleFunction<Run> figure) {
      return Optional.of(figure.applyAsDouble(miso) / figure.applyAsDouble(baseline))
          .filter(Double::isFinite)
          .map(Series::of);
    }
  }

  private final Report report;
  private final Options options;
  private final String program = Objects.requireNonNull(System.getenv("BENCH_BASELINE"));
  private final String versus = "MISO / " + RedisServer.product(program);
  private final boolean hasKvrocks = Boolean.parseBoolean(System.getenv("BENCH_KVROCKS"));
  private final Table throughput;
  private final Table latency;
  private final Table lag;
  private final Table resources;
  private final Table kvrocks;
  private final Table certificates;
  private final Plot chart;
  private final List<Double> redisPortRatios = new ArrayList<>();
  private long errors;

  private WritersBenchmark(Report report, Options options) {
    this.report = report;
    this.options = report.setting("options", options);
    this.throughput = report.table(
        versus,
        "requests/s, warm",
        "requests/s, first " + Schedule.of(options, false).coldSeconds() + " s",
        "p99, warm, ms");
    this.latency = report.table(
        versus,
        "p50, ms",
        "p99, ms",
        "p99.9, ms",
        "p99, first " + Schedule.of(options, true).coldSeconds() + " s, ms");
    this.lag = report.table(versus, "until a peer shows a write, p50, ms", "p99, ms");
    this.resources = report.table(
        versus,
        "server CPU per request, µs",
        "client CPU per request, µs",
        "resident memory, MB",
        "disk bytes per request",
        "errors",
        "final sync, s",
        "equal keys");
    this.kvrocks = briefTable(report, "MISO / Kvrocks");
    this.certificates = briefTable(report, "with certificates / without");
    this.chart = report.plot(
        "throughput", new Plot("Two nodes that both take writes: requests/s", "workload"));
  }

  private static Table briefTable(Report report, String sides) {
    return report.table(
        sides,
        "requests/s, warm",
        "p99, warm, ms",
        "server CPU per request, µs",
        "disk bytes per request");
  }

  private static void briefRow(Table table, Pair pair) {
    table.row(
        pair.name(),
        pair.both(Run::warmPerSecond),
        pair.both(run -> run.warmMs(99)),
        pair.both(Run::cpuMicros),
        pair.both(Run::diskBytes));
  }

  public static void main(String[] args) {
    Report.of(report -> new WritersBenchmark(report, Options.parse(args)).run());
  }

  private void run() throws Exception {
    report.setting("baseline", RedisServer.version(program));
    report.progress("second baseline: "
        + report.setting(
            "second baseline",
            hasKvrocks
                ? RedisServer.version(RedisServer.KVROCKS)
                : "none, because kvrocks is not on the PATH"));
    report.setting("MISO_JAVA_OPTS", System.getenv().getOrDefault("MISO_JAVA_OPTS", ""));
    report.progress("warming up the load generator");
    Run.of(
        new Product.Baseline(program),
        Workload.SESSIONS,
        options,
        new Schedule(options.callers(), 0, 1, 1, CLIENT_WARMUP_SECONDS));
    for (Workload workload : options.workloads()) {
      for (Pair pair : compare(workload, false)) {
        reportThroughput(workload, pair);
        if (pair.client() == Api.REDIS) {
          compareWithKvrocks(workload, pair);
          compareWithCertificates(workload, pair);
        }
      }
    }
    reportMean();
    for (Workload workload : options.paced()) {
      compare(workload, true).forEach(pair -> reportLatency(workload, pair));
    }
    report.atMost("requests that failed", Series.of((double) errors), 0);
  }

  private List<Pair> compare(Workload workload, boolean isPaced) throws Exception {
    List<Pair> pairs = new ArrayList<>();
    if (options.clientsOf(workload).isEmpty()) {
      return pairs;
    }
    String load = workload + (isPaced ? " at " + Table.text(options.rate()) + "/s" : "");
    Run baseline = measure(load + ", " + program, new Product.Baseline(program), workload, isPaced);
    for (Api client : options.clientsOf(workload)) {
      String name = load + ", " + client.label;
      Pair pair = new Pair(
          name,
          client,
          measure(
              name, new Product.Daemons(Checkout.workingTree(), client, false), workload, isPaced),
          baseline);
      resources.row(
          name,
          pair.both(Run::cpuMicros),
          pair.both(Run::clientCpuMicros),
          pair.both(Run::residentMegabytes),
          pair.both(Run::diskBytes),
          pair.both(run -> (double) run.tally().errors),
          pair.both(Run::syncSeconds),
          pair.both(Run::equalKeys));
      pairs.add(pair);
    }
    return pairs;
  }

  private void compareWithKvrocks(Workload workload, Pair plain) throws Exception {
    if (hasKvrocks && options.kvrocks().contains(workload)) {
      Run baseline = measure(
          workload + ", kvrocks", new Product.Baseline(RedisServer.KVROCKS), workload, false);
      Pair pair = new Pair(plain.name(), plain.client(), plain.miso(), baseline);
      briefRow(kvrocks, pair);
      report.atLeast(
          pair.name() + ", throughput: MISO / Kvrocks",
          pair.ratio(Run::warmPerSecond).orElseThrow(),
          1);
    }
  }

  private void compareWithCertificates(Workload workload, Pair plain) throws Exception {
    if (options.certificates().contains(workload)) {
      Product secured = new Product.Daemons(Checkout.workingTree(), plain.client(), true);
      Run run = measure(plain.name() + ", certificates", secured, workload, false);
      briefRow(certificates, new Pair(plain.name(), plain.client(), run, plain.miso()));
    }
  }

  private void reportMean() {
    if (redisPortRatios.size() == Workload.values().length) {
      double mean =
          Math.exp(redisPortRatios.stream().mapToDouble(Math::log).average().orElseThrow());
      report.atLeast(
          "geometric mean of all workloads, Redis port, throughput: " + versus,
          Series.of(mean),
          0.6);
    }
  }

  private Run measure(String name, Product product, Workload workload, boolean isPaced)
      throws Exception {
    report.progress(name);
    Run run = Run.of(product, workload, options, Schedule.of(options, isPaced));
    report.progress("  %s requests/s; %s keys are equal on all nodes"
        .formatted(Table.text(run.warmPerSecond()), Table.text(run.equalKeys())));
    if (run.tally().errors > 0) {
      errors += run.tally().errors;
      report.progress("  " + run.tally().errors + " errors, such as: " + run.tally().sampleError);
    }
    return run;
  }

  private void reportThroughput(Workload workload, Pair pair) {
    throughput.row(
        pair.name(),
        pair.both(Run::warmPerSecond),
        pair.both(Run::coldPerSecond),
        pair.both(run -> run.warmMs(99)));
    if (pair.client() == Api.REDIS) {
      redisPortRatios.add(pair.ratio(Run::warmPerSecond).orElseThrow().median());
      chart
          .add("MISO, Redis port", workload.toString(), pair.miso().warmPerSecond())
          .add(
              RedisServer.product(program) + " with a replica",
              workload.toString(),
              pair.baseline().warmPerSecond());
    }
    report.atLeast(
        label(pair, "throughput"), pair.ratio(Run::warmPerSecond).orElseThrow(), workload.target);
    if (workload == Workload.SESSIONS) {
      report.atLeast(
          label(pair, "throughput after a start"),
          pair.ratio(Run::coldPerSecond).orElseThrow(),
          0.4);
    }
  }

  private void reportLatency(Workload workload, Pair pair) {
    ToDoubleFunction<Run> p99 = run -> run.warmMs(99);
    latency.row(
        pair.name(),
        pair.both(run -> run.warmMs(50)),
        pair.both(p99),
        pair.both(run -> run.warmMs(99.9)),
        pair.both(Run::coldP99Ms));
    if (pair.miso().tally().lag.getTotalCount() > 0) {
      lag.row(pair.name(), pair.both(run -> run.lagMs(50)), pair.both(run -> run.lagMs(99)));
      report.atMost(
          pair.name() + ", until a peer shows a write, p99, ms",
          Series.of(pair.miso().lagMs(99)),
          40);
    }
    if (workload == Workload.SESSIONS) {
      report.atMost(label(pair, "p99"), pair.ratio(p99).orElseThrow(), 5);
      report.atMost(label(pair, "p99 after a start"), pair.ratio(Run::coldP99Ms).orElseThrow(), 15);
      pair.ratio(Run::diskBytes)
          .ifPresent(ratio -> report.atMost(label(pair, "disk bytes"), ratio, 4));
      report.atMost(
          pair.name() + ", resident memory, MB", Series.of(pair.miso().residentMegabytes()), 300);
    }
  }

  private String label(Pair pair, String figure) {
    return pair.name() + ", " + figure + ": " + versus;
  }
}
