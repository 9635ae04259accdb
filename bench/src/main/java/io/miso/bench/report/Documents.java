package io.miso.bench.report;

import io.miso.bench.report.Results.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes results into a folder. Headline targets go to the summary of {@code benchmarks.md}. The other targets, the tables and the plots
 * go to {@code benchmarks/NAME.md}, below the experiment's method.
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

  private final Path summaryPage;
  private final Path folder;

  Documents(Path out) throws IOException {
    this.summaryPage = out.resolve("benchmarks.md");
    this.folder = Files.createDirectories(out.resolve("benchmarks"));
  }

  /** Stores the results of an experiment, and returns the path of its page. */
  Path write(String name, Results results, Map<String, Plot> plots) throws IOException {
    results.write(folder.resolve(name + ".json"));
    for (Map.Entry<String, Plot> plot : plots.entrySet()) {
      plot.getValue().draw(folder.resolve(plot.getKey()));
    }
    if (SUMMARIZED.contains(name)) {
      update(summaryPage, "summary", summary());
    }
    Path page = folder.resolve(name + ".md");
    update(page, name, details(name, results, plots));
    return page;
  }

  private static void update(Path page, String part, String content) throws IOException {
    String text = Files.exists(page) ? Files.readString(page) : "# Benchmarks\n";
    Files.writeString(page, Page.renewed(text, part, content));
  }

  static String targetTable(List<Target> targets) {
    Table table = new Table("measurement", "result", "target", "status");
    targets.forEach(each -> table.row(each.what(), each.reached(), each.target(), each.status()));
    return table.markdown();
  }

  private static String details(String name, Results results, Map<String, Plot> plots) {
    List<String> parts = new ArrayList<>();
    parts.add("%1$s [%2$s.json](%2$s.json) has the settings and the samples."
        .formatted(results.provenance(), name));
    List<Target> targets =
        results.targets().stream().filter(each -> each.headline() == null).toList();
    if (targets.size() < results.targets().size()) {
      parts.add("The [summary](../benchmarks.md#summary) has the main results.");
    }
    if (!targets.isEmpty()) {
      parts.add(targetTable(targets));
    }
    results.tables().forEach(table -> parts.add(table.markdown()));
    plots.forEach((file, plot) -> parts.add("![%s](%s.svg)".formatted(plot.title(), file)));
    return String.join("\n\n", parts);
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
