package io.miso.bench.report;

/** The page of benchmarks: each experiment owns what stands between two comments with its name, and authors own the rest. */
final class Page {
  private Page() {}

  /** The page with another part of one experiment, which is added where there is none. Lines end as those of the page do. */
  static String renewed(String page, String experiment, String part) {
    String begin = "<!-- measured: " + experiment + " -->";
    String end = "<!-- end: " + experiment + " -->";
    String newline = page.contains("\r\n") ? "\r\n" : "\n";
    String marked = (begin + "\n\n" + part + "\n\n" + end).replace("\n", newline);
    int from = page.indexOf(begin);
    if (from < 0) {
      return String.join(newline, page, "## " + experiment, "", marked, "");
    }
    int to = page.indexOf(end, from);
    if (to < 0) {
      throw new IllegalArgumentException(
          "benchmarks.md has '" + begin + "' but no '" + end + "' after it; restore the marker");
    }
    return page.substring(0, from) + marked + page.substring(to + end.length());
  }
}
