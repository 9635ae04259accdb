package io.miso.app.conformance;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Prints each scenario's outcome as a table row as soon as it ends, and finally the totals. */
final class Report {
  /** The outcome of a scenario. */
  sealed interface Outcome {
    record Passed() implements Outcome {}

    /**
     * The scenario was not run.
     *
     * @param missing the required features that the driver does not support
     */
    record Skipped(Set<String> missing) implements Outcome {}

    /**
     * A result differed from the scenario.
     *
     * @param difference the first difference, with its location, command, and expected and actual
     *     result
     */
    record Failed(String difference) implements Outcome {}
  }

  private final PrintStream out;
  private final String row;
  private int passed;
  private int failed;
  private int skipped;

  Report(PrintStream out, List<Scenario> scenarios) {
    this.out = out;
    int width = scenarios.stream().mapToInt(each -> each.where().length()).max().orElse(1);
    this.row = "%-7s  %-" + width + "s  %s%s%n";
  }

  void add(Scenario scenario, Outcome outcome) {
    if (outcome instanceof Outcome.Passed) {
      passed++;
      print(scenario, "passed", "");
    } else if (outcome instanceof Outcome.Skipped reason) {
      skipped++;
      print(scenario, "skipped", " (needs " + String.join(", ", reason.missing()) + ")");
    } else if (outcome instanceof Outcome.Failed reason) {
      failed++;
      print(scenario, "FAILED", "");
      out.println(reason.difference().indent(4).stripTrailing());
    } else {
      throw new IllegalArgumentException("unknown outcome: " + outcome);
    }
  }

  /** Prints the totals and returns the exit code. */
  int end(Duration elapsed) {
    out.printf(
        Locale.ROOT,
        "%n%d passed, %d failed, %d skipped%nin %.1f s%n",
        passed,
        failed,
        skipped,
        elapsed.toMillis() / 1000.0);
    return failed == 0 ? 0 : 1;
  }

  private void print(Scenario scenario, String outcome, String remark) {
    out.printf(Locale.ROOT, row, outcome, scenario.where(), scenario.title(), remark);
  }
}
