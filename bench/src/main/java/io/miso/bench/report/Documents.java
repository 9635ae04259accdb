package io.miso.bench.report;

import io.miso.bench.report.Results.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes results into a folder. Each figure appears once: headline targets in the summary of {@code benchmarks.md}, other targets in the
 * experiment's section of that page, and tables and plots in {@code benchmarks/NAME.md}.
 */
final class Documents {
  /** The experiments that have headlines, in the order of the summary. */
  private static final List<String> SUMMARIZED = List.of(
      "writers",
      "everyday",
      "redis-port",
      "allreduce",
      "replication",
      "receiver",
      "million",
      "million-cut");

  private final Path page;
  private final Path folder;

  Documents(Path out) throws IOException {
    this.page = out.resolve("benchmarks.md");
    this.folder = Files.createDirectories(out.resolve("benchmarks"));
  }

  /** Stores the results of an experiment, and returns the path of the updated page. */
  Path write(String name, Results results, Map<String, Plot> plots) throws IOException {
    results.write(folder.resolve(name + ".json"));
    writeDetails(name, results, plots);
    String text = Files.exists(page) ? Files.readString(page) : "# Benchmarks\n";
    if (SUMMARIZED.contains(name)) {
      text = Page.renewed(text, "summary", summary());
    }
    return Files.writeString(page, Page.renewed(text, name, section(name, results)));
  }

  static String targetTable(List<Target> targets) {
    Table table = new Table("measurement", "result", "target", "status");
    targets.forEach(each -> table.row(each.what(), each.reached(), each.target(), each.status()));
    return table.markdown();
  }

  private void writeDetails(String name, Results results, Map<String, Plot> plots)
      throws IOException {
    List<String> parts = new ArrayList<>();
    parts.add("# Results of `" + name + "`");
    parts.add(results.provenance());
    parts.add(
        "[Benchmarks](../benchmarks.md) has the method and the targets. [%1$s.json](%1$s.json) has the settings and the samples."
            .formatted(name));
    results.tables().forEach(table -> parts.add(table.markdown()));
    for (Map.Entry<String, Plot> plot : plots.entrySet()) {
      plot.getValue().draw(folder.resolve(plot.getKey()));
      parts.add("![%s](%s.svg)".formatted(plot.getValue().title(), plot.getKey()));
    }
    Files.writeString(folder.resolve(name + ".md"), String.join("\n\n", parts) + "\n");
  }

  private static String section(String name, Results results) {
    String link = "%s [Full results](benchmarks/%s.md).".formatted(results.provenance(), name);
    List<Target> targets =
        results.targets().stream().filter(each -> each.headline() == null).toList();
    return targets.isEmpty() ? link : targetTable(targets) + "\n\n" + link;
  }

  private String summary() throws IOException {
    Table table = new Table("experiment", "measurement", "figures", "result", "target", "status");
    for (String name : SUMMARIZED) {
      Path file = folder.resolve(name + ".json");
      for (Target each : Files.exists(file) ? Results.read(file).targets() : List.<Target>of()) {
        String figures = each.headline();
        if (figures != null) {
          String link = "[%1$s](benchmarks/%1$s.md)".formatted(name);
          table.row(link, each.what(), figures, each.reached(), each.target(), each.status());
        }
      }
    }
    return table.markdown();
  }
}
