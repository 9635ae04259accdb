package io.miso.bench.micro;

import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.io.IOException;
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
      for (RunResult run : new Runner(new CommandLineOptions(args)).run()) {
        BenchmarkParams params = run.getParams();
        String name =
            params.getBenchmark().substring(Micro.class.getPackageName().length() + 1)
                + params.getParamsKeys().stream()
                    .map(key -> ", " + key + " " + params.getParam(key))
                    .collect(Collectors.joining());
        Series scores = Series.of(
            run.getAggregatedResult().getIterationResults(),
            iteration -> iteration.getPrimaryResult().getScore());
        table.row(name, report.samples(name, scores), run.getPrimaryResult().getScoreUnit());
      }
    });
  }
}
