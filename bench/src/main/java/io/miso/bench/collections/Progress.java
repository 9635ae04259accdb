package io.miso.bench.collections;

import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;

/** Prints the steps of one part of a run. */
final class Progress {
  private static final int INTERVAL_MS = 10_000;

  private final Report report;
  private final String subject;
  private long printedNanos = System.nanoTime();

  Progress(Report report, String subject) {
    this.report = report;
    this.subject = subject;
  }

  void print(String text) {
    printedNanos = System.nanoTime();
    report.progress(subject + ": " + text);
  }

  /** Prints a count, unless the previous line is recent. */
  void count(String what, long count) {
    if (Wait.millisSince(printedNanos) > INTERVAL_MS) {
      print(Table.text(count) + " " + what);
    }
  }
}
