package io.miso.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes results to {@code benchmarks/NAME.md}, below the experiment's method. The page is part of the manual, so it omits the targets,
 * which are in {@code benchmarks/NAME.json}.
 */
final class Documents {
  /** By the name of the generated part and its template. */
  private static final Map<String, String> QUOTING_PAGES =
      Map.of("speed", "../../README.md", "summary", "../benchmarks.md");

  private final Path folder;

  Documents(Path out) throws IOException {
    this.folder = Files.createDirectories(out.resolve("benchmarks"));
  }

  /** Stores the results of an experiment, and returns the path of its page. */
  Path write(String name, Results results, Map<String, Plot> plots) throws IOException {
    results.write(folder.resolve(name + ".json"));
    for (Map.Entry<String, Plot> plot : plots.entrySet()) {
      plot.getValue().draw(folder.resolve(plot.getKey()));
    }
    Path page = folder.resolve(name + ".md");
    Files.writeString(page, renewed(page, name, details(name, results, plots)));
    writeQuotes();
    return page;
  }

  /** Updates the figures in the README and the summary. A folder outside the manual has no templates for them. */
  void writeQuotes() throws IOException {
    for (Map.Entry<Path, String> page : quotingPages().entrySet()) {
      Files.writeString(page.getKey(), page.getValue());
    }
  }

  /** Returns the text of each page that has a template, with the stored results. */
  Map<Path, String> quotingPages() throws IOException {
    Map<Path, String> pages = new TreeMap<>();
    for (Map.Entry<String, String> part : QUOTING_PAGES.entrySet()) {
      Path template = folder.resolve(part.getKey() + ".template");
      if (Files.exists(template)) {
        Path page = folder.resolve(part.getValue());
        String text = String.join("\n", Files.readAllLines(template));
        pages.put(page, renewed(page, part.getKey(), new Quotes(folder).fill(text)));
      }
    }
    return pages;
  }

  private static String renewed(Path page, String part, String content) throws IOException {
    String text = Files.exists(page) ? Files.readString(page) : "# Benchmarks\n";
    return Page.renewed(text, part, content);
  }

  private static String details(String name, Results results, Map<String, Plot> plots) {
    List<String> parts = new ArrayList<>();
    parts.add("%1$s [%2$s.json](%2$s.json) has the settings and the samples."
        .formatted(results.provenance(), name));
    Table measurements = new Table("measurement", "result");
    results.targets().forEach(each -> measurements.row(each.what(), each.reached()));
    if (!measurements.isEmpty()) {
      parts.add(measurements.markdown());
    }
    results.tables().forEach(table -> parts.add(table.markdown()));
    plots.forEach((file, plot) -> parts.add("![%s](%s.svg)".formatted(plot.title(), file)));
    return String.join("\n\n", parts);
  }
}
