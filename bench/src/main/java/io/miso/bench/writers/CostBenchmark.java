package io.miso.bench.writers;

import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Compares what a request costs in the working tree and in another build, with a {@link PairedRun} for each case. */
public final class CostBenchmark {
  /** A cluster that falls behind works in larger batches, which are cheaper. */
  private static final double MIN_SERVED_SHARE = 0.97;

  private static final double MIN_LISTED_MICROS = 2;

  private CostBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> run(report, report.setting("options", CostOptions.parse(args))));
  }

  private static void run(Report report, CostOptions options) throws Exception {
    String versus =
        "working tree / " + report.setting("against", Checkout.reference().name());
    report.setting("MISO_JAVA_OPTS", System.getenv().getOrDefault("MISO_JAVA_OPTS", ""));
    Map<String, Table> tables = new HashMap<>();
    for (CostOptions.Case each : options.cases()) {
      String sides =
          each.variant() == Variant.TLS_OVERHEAD ? "with certificates / without" : versus;
      report.progress(each + ": " + sides);
      PairedRun run = PairedRun.of(each, options);
      printThreads(report, run);
      tables
          .computeIfAbsent(
              sides,
              head -> report.table(
                  "per request, " + head,
                  "CPU, µs",
                  "bytes allocated",
                  "bytes promoted",
                  "bytes written to disk",
                  "thread switches"))
          .row(
              each,
              cell(run, Cost::cpuMicros),
              cell(run, Cost::allocatedBytes),
              cell(run, Cost::promotedBytes),
              cell(run, Cost::diskBytes),
              cell(run, Cost::switches));
      if (run.servedShare() < MIN_SERVED_SHARE) {
        report.atLeast(
            each + ", share of the requests served in time (lower --rate)",
            Series.of(run.servedShare()),
            MIN_SERVED_SHARE);
      } else {
        report.atMost(
            each + ", CPU per request: " + sides,
            Series.of(run.candidate().cpuMicros() / run.reference().cpuMicros()),
            each.variant().maxCpuRatio());
      }
    }
  }

  private static void printThreads(Report report, PairedRun run) {
    report.progress("  CPU us without the JIT compilers: " + cell(run, Cost::cpuMicros));
    Stream.concat(run.candidate().threads().names(), run.reference().threads().names())
        .distinct()
        .sorted()
        .filter(
            name -> Math.max(run.candidate().threadMicros(name), run.reference().threadMicros(name))
                >= MIN_LISTED_MICROS)
        .forEach(name ->
            report.progress("    in " + name + ": " + cell(run, cost -> cost.threadMicros(name))));
  }

  private static String cell(PairedRun run, ToDoubleFunction<Cost> figure) {
    double candidate = figure.applyAsDouble(run.candidate());
    double reference = figure.applyAsDouble(run.reference());
    if (Double.isNaN(candidate + reference)) {
      return "run too short";
    }
    return Table.text(candidate) + " / " + Table.text(reference)
        + (reference == 0 ? "" : " = " + Table.text(candidate / reference));
  }
}
