package io.miso.bench.report;

import com.google.gson.GsonBuilder;
import com.sun.management.OperatingSystemMXBean;
import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.MachineLoad;
import io.miso.bench.comparison.Series;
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

  private record Target(String what, String reached, String target, boolean met) {}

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
      throw new IllegalStateException("WRONG: " + what + " has " + sum + ", not " + right);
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

  /** A target by a rule of its own. */
  public void target(String what, Series reached, String target, boolean met) {
    targets.add(new Target(what, Table.text(samples(what, reached)), target, met));
  }

  /** Answers whether all targets are met. */
  boolean write() throws IOException {
    String name = variable("NAME");
    Path out = Path.of(variable("OUT"));
    Path folder = Files.createDirectories(out.resolve("benchmarks"));
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("command", variable("COMMAND"));
    all.put("commit", variable("COMMIT"));
    all.put("time", Instant.now().toString());
    all.put("machine", machine());
    all.put("jdk", Runtime.version().toString());
    all.put("settings", settings);
    all.put("targets", targets);
    all.put("tables", tables);
    all.put("samples", samples);
    Files.writeString(
        folder.resolve(name + ".json"),
        new GsonBuilder().disableHtmlEscaping().create().toJson(all) + "\n");

    List<String> parts = new ArrayList<>();
    parts.add("`%s` at %s; JDK %d; %s. [Samples](benchmarks/%s.json)."
        .formatted(
            variable("COMMAND"), variable("COMMIT"), Runtime.version().feature(), machine(), name));
    if (!targets.isEmpty()) {
      Table table = new Table("what", "reached", "target", "");
      targets.forEach(each ->
          table.row(each.what(), each.reached(), each.target(), each.met() ? "met" : "**missed**"));
      parts.add(table.markdown());
    }
    tables.forEach(table -> parts.add(table.markdown()));
    System.out.println("\n" + String.join("\n\n", parts));
    for (Map.Entry<String, Plot> plot : plots.entrySet()) {
      plot.getValue().draw(folder.resolve(plot.getKey()));
      parts.add("![%s](benchmarks/%s.svg)".formatted(plot.getValue().title(), plot.getKey()));
    }
    Path page = out.resolve("benchmarks.md");
    Files.writeString(
        page,
        Page.renewed(
            Files.exists(page) ? Files.readString(page) : "# Benchmarks\n",
            name,
            String.join("\n\n", parts)));
    System.out.println("\nwritten to " + page);
    return targets.stream().allMatch(Target::met);
  }

  private String variable(String name) {
    return Objects.requireNonNull(
        variables.get("BENCH_" + name),
        "BENCH_" + name + " is not set: run experiments by ./miso bench");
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
