package io.miso.bench.allreduce;

import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** How much code each store asks of a function. */
public final class FunctionSizes {
  private static final Pattern NO_CODE =
      Pattern.compile("\\s*((package|import) .*|/\\*\\*.*|@Override)?");

  private FunctionSizes() {}

  /** Takes the folder of their sources, and what PMD says of it. */
  public static void main(String[] args) {
    Report.of(report -> {
      String findings = Files.readString(Path.of(args[1]));
      Table table = report.table("function", "lines of code", "cognitive complexity");
      Plot plot = report.plot("sizes", new Plot("Size of the AllReduce function", "store"));
      for (Class<?> function :
          List.of(MisoSums.class, RedisCounterSums.class, RedisHashSums.class, S3Sums.class)) {
        String file = function.getSimpleName() + ".java";
        long lines = Files.readAllLines(Path.of(args[0], file)).stream()
            .filter(NO_CODE.asMatchPredicate().negate())
            .count();
        int complexity = Pattern.compile(Pattern.quote(file) + ".* complexity of (\\d+)")
            .matcher(findings)
            .results()
            .mapToInt(method -> Integer.parseInt(method.group(1)))
            .sum();
        table.row("`" + file + "`", lines, complexity);
        String store = file.replace("Sums.java", "");
        plot.add("lines of code", store, (double) lines);
        plot.add("cognitive complexity", store, complexity);
      }
    });
  }
}
