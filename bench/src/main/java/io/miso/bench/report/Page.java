package io.miso.bench.report;

/** A page with generated parts. Each part lies between two comments with its name, and authors write the rest. */
final class Page {
  private Page() {}

  /** Returns the page with a part replaced, or appended if it is missing. The part gets the page's line endings. */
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
          "the page has '" + begin + "' but no '" + end + "' after it; restore the marker");
    }
    return page.substring(0, from) + marked + page.substring(to + end.length());
  }
}
