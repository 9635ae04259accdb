package io.miso.bench.report;

import com.sun.management.OperatingSystemMXBean;
import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.MachineLoad;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Results.Target;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** What one run of an experiment found. {@code bench/prepare} says by variables which experiment it is, and where results go. */
public final class Report {
  private static final int FAILED = 1;
  private static final int TARGET_MISSED = 2;
  private static final int USAGE_ERROR = 64;

  /** Measures; throws where an answer is wrong, so that no figure of such a run is kept. */
  public interface Experiment {
    void run(Report report) throws Exception;
  }

  private final Map<String, String> variables;
  private final long began = System.nanoTime();
  private final Map<String, Object> settings = new LinkedHashMap<>();
  private final Map<String, double[]> samples = new LinkedHashMap<>();
  private final List<Table> tables = new ArrayList<>();
  private final List<Target> targets = new ArrayList<>();
  private final Map<String, Plot> plots = new LinkedHashMap<>();

  Report(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Ends the process: with 0 where all targets are met, 1 where the experiment failed, 2 where a target is missed, 64 for a wrong option. */
  public static void of(Experiment experiment) {
    Report report = new Report(System.getenv());
    int code = FAILED;
    try {
      MachineLoad.report().ifPresent(busy -> report.setting("machine busy before", busy));
      experiment.run(report);
      code = report.write() ? 0 : TARGET_MISSED;
    } catch (Arguments.Wrong e) {
      System.err.println(
          e.getMessage() + "; see ./miso bench " + report.variable("NAME") + " --help");
      code = USAGE_ERROR;
    } catch (Exception | Error e) {
      e.printStackTrace(System.err);
    }
    System.exit(code);
  }

  /** Ends the experiment where a sum is wrong. */
  public static void require(String what, long sum, long right) {
    if (sum != right) {
      throw new IllegalStateException(
          "wrong result: %s is %d, expected %d".formatted(what, sum, right));
    }
  }

  /** Notes a setting, and answers it. */
  public <T> T setting(String name, T value) {
    settings.put(name, value);
    return value;
  }

  /** Notes what was measured, and answers it. */
  public Series samples(String name, Series series) {
    samples.put(name, series.figures());
    return series;
  }

  /** Tells how far it is. */
  public void progress(String what) {
    System.out.printf(
        "[%4d s] %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began), what);
  }

  public Table table(String... head) {
    Table table = new Table(head);
    tables.add(table);
    return table;
  }

  /** Has a plot drawn, to files that have the experiment's name and then this one. */
  public Plot plot(String name, Plot plot) {
    plots.put(variable("NAME") + "-" + name, plot);
    return plot;
  }

  /** A target for the median. */
  public void atLeast(String what, Series reached, double least) {
    target(what, reached, "at least " + Table.text(least), reached.median() >= least);
  }

  /** A target for the median. */
  public void atMost(String what, Series reached, double most) {
    target(what, reached, "at most " + Table.text(most), reached.median() <= most);
  }

  /** Adds a target that the experiment has evaluated itself. */
  public void target(String what, Series reached, String target, boolean met) {
    targets.add(new Target(what, Table.text(samples(what, reached)), target, met));
  }

  /** Adds a missed target for a workload that the node refused. */
  public void refused(String what, double least, String reason) {
    targets.add(new Target(what, "refused: " + reason, "at least " + Table.text(least), false));
  }

  /** Prints and stores the results, and returns whether all targets are met. */
  boolean write() throws IOException {
    tables.removeIf(Table::isEmpty);
    plots.values().removeIf(Plot::isEmpty);
    Results results = new Results(
        variable("COMMAND"),
        variable("COMMIT"),
        Instant.now().toString(),
        machine(),
        Runtime.version().toString(),
        settings,
        targets,
        tables,
        samples);
    System.out.println("\n" + results.provenance());
    tables.forEach(table -> System.out.println("\n" + table.markdown()));
    if (!targets.isEmpty()) {
      System.out.println("\n" + targetTable());
    }
    Path page = new Documents(Path.of(variable("OUT"))).write(variable("NAME"), results, plots);
    System.out.println("\nThe results are in " + page);
    long missed = targets.stream().filter(target -> !target.met()).count();
    if (missed > 0) {
      System.out.printf(
          "The run is valid, but %d of %d targets are missed (exit code %d).%n",
          missed, targets.size(), TARGET_MISSED);
    }
    return missed == 0;
  }

  private String targetTable() {
    Table table = new Table("measurement", "result", "target", "status");
    targets.forEach(each -> table.row(each.what(), each.reached(), each.target(), each.status()));
    return table.markdown();
  }

  private String variable(String name) {
    return Objects.requireNonNull(
        variables.get("BENCH_" + name),
        "BENCH_" + name + " is not set; start experiments with ./miso bench");
  }

  private static String machine() throws IOException {
    Path info = Path.of("/proc/cpuinfo");
    String processor = (Files.isReadable(info) ? Files.readAllLines(info) : List.<String>of())
        .stream()
            .filter(line -> line.startsWith("model name"))
            .map(line -> line.substring(line.indexOf(':') + 1).strip())
            .findFirst()
            .orElse(System.getProperty("os.arch"));
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return "%d cores of %s, %d GiB, %s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            processor,
            memory >> 30,
            System.getProperty("os.name"));
  }
}
