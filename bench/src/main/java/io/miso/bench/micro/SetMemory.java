package io.miso.bench.micro;

import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.openjdk.jol.info.GraphLayout;

/** Prints what an ORSet takes in memory beside a HashSet of the same strings, everything reachable counted. */
public final class SetMemory {
  private SetMemory() {}

  /** No arguments. */
  public static void main(String[] arguments) {
    Report.of(SetMemory::run);
  }

  private static void run(Report report) {
    Table table =
        report.table("elements", "ORSet, bytes per element", "`HashSet`, bytes per element");
    Plot plot = report.plot("bytes", new Plot("Bytes per element, including its text", "elements"));
    for (int elements : List.of(100, 10_000, 100_000)) {
      Set<String> strings = new HashSet<>();
      for (int i = 0; i < elements; i++) {
        strings.add("element-" + i);
      }
      double baseline = bytes(strings) / elements;
      double measured = bytes(Samples.set(elements)) / elements;
      table.row(elements, measured, baseline);
      plot.add("ORSet", Table.text(elements), measured)
          .add("HashSet", Table.text(elements), baseline);
      report.atMost(
          "memory: ORSet / `HashSet`, " + Table.text(elements) + " elements",
          Series.of(measured / baseline),
          3);
    }
  }

  private static double bytes(Object root) {
    return GraphLayout.parseInstance(root).totalSize();
  }
}
