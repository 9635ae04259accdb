package io.miso.bench.micro;

import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.Main;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.CommandLineOptions;

/** Runs JMH, and reports what it measured. */
public final class Micro {
  private Micro() {}

  /** Takes the arguments of JMH. */
  public static void main(String[] args) throws IOException {
    if (Stream.of(args).anyMatch(Set.of("-h", "-l", "-lp", "-lprof", "-lrf")::contains)) {
      Main.main(args);
      return;
    }
    Report.of(report -> {
      Table table = report.table("benchmark", "score", "unit");
      Map<String, Series> all = new HashMap<>();
      for (RunResult run : new Runner(new CommandLineOptions(args)).run()) {
        BenchmarkParams params = run.getParams();
        String name =
            params.getBenchmark().substring(Micro.class.getPackageName().length() + 1)
                + params.getParamsKeys().stream()
                    .map(key -> ", " + key + " " + params.getParam(key))
                    .collect(Collectors.joining());
        report.setting(
            name,
            "%d forks; %d times %s to warm up; %d times %s"
                .formatted(
                    params.getForks(),
                    params.getWarmup().getCount(),
                    params.getWarmup().getTime(),
                    params.getMeasurement().getCount(),
                    params.getMeasurement().getTime()));
        Series scores = Series.of(
            run.getAggregatedResult().getIterationResults(),
            iteration -> iteration.getPrimaryResult().getScore());
        table.row(name, report.samples(name, scores), run.getPrimaryResult().getScoreUnit());
        all.put(name, scores);
      }
      targets(report, all);
    });
  }

  /** Those whose benchmarks were chosen. */
  private static void targets(Report report, Map<String, Series> all) {
    Plot plot = new Plot("Time per ORSet update, ns", "");
    for (String change : List.of("add", "joinAdd", "joinRemove")) {
      Series small = all.get("SetBenchmark." + change + ", elements 100");
      Series large = all.get("SetBenchmark." + change + ", elements 100000");
      if (small != null && large != null) {
        report.atMost("ORSet `" + change + "`, 100,000 elements / 100", large.over(small), 3);
        report.plot("sets", plot).add("100 elements", change, small.median());
        plot.add("100,000 elements", change, large.median());
      }
    }
    for (String operation : List.of("topTen", "appendToFullLog")) {
      Series small = all.get("CollectionBenchmark." + operation + ", elements 100");
      Series large = all.get("CollectionBenchmark." + operation + ", elements 1000000");
      if (small != null && large != null) {
        report.atMost("`" + operation + "`, 1,000,000 elements / 100", large.over(small), 3);
      }
    }
    Series join = all.get("LargeSetBenchmark.join");
    Series pass = all.get("LargeSetBenchmark.baselineOnePassOverBoth");
    if (join != null && pass != null) {
      report.atMost(
          "join of two large sets that differ in 10 elements / one pass over both",
          join.over(pass),
          3);
    }
    Series add = all.get("CounterBenchmark.add");
    if (add != null) {
      report.atMost("PNCounter `add` with five replicas, ns", add, 200);
    }
  }
}
