package io.miso.bench.collections;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Measures and checks collections that exceed the heap. Filling is slow, so all phases of a type share one node. */
public final class CollectionsBenchmark {
  private interface Step {
    void run() throws Exception;
  }

  private final Report report;
  private final int size;
  private final List<CollectionType> types;
  private final List<Phase> phases;
  private final Measurement measurement;
  private final Table checks;
  private final List<String> failures = new ArrayList<>();

  private CollectionsBenchmark(Report report, Arguments arguments) {
    List<CollectionType> allTypes = List.of(CollectionType.values());
    this.report = report;
    this.size = report.setting("size", arguments.number("--size", 10_000, 10_000_000));
    this.types = arguments.choose("--type", allTypes, allTypes);
    this.phases = arguments.choose("--phase", List.of(Phase.values()), List.of(Phase.MEASURE));
    this.measurement = new Measurement(report);
    this.checks = report.table("type", "passed check", "seconds");
  }

  public static void main(String[] args) {
    Report.of(report -> new CollectionsBenchmark(
            report, new Arguments(Set.of("--type", "--size", "--phase"), args))
        .run());
  }

  private void run() {
    if (!phases.equals(List.of(Phase.SALES))) {
      types.forEach(type -> attempt(type.toString(), () -> runType(type)));
    }
    OfflineShop shop = new OfflineShop(size / 2, new Progress(report, "sales"));
    Step sales = () -> measurement.addPeak("sales, shop or hub", shop.run());
    attempt("sales", () -> check(CollectionType.LOG, Phase.SALES, sales));
    if (!failures.isEmpty()) {
      throw new IllegalStateException("the run failed:\n" + String.join("\n", failures));
    }
  }

  /** Records a failure for the end of the run, so that the other types are still checked. */
  private void attempt(String name, Step step) {
    try {
      step.run();
    } catch (Exception e) {
      report.progress(name + ": FAILED");
      e.printStackTrace(System.err);
      failures.add(name + ": " + e);
    }
  }

  private void runType(CollectionType type) throws Exception {
    int entries = type.isSequence() ? size : size / 2;
    Progress progress = new Progress(report, type.toString());
    try (Daemon node = SmallDaemons.named("origin")) {
      node.start();
      progress.print("filling with " + Table.text(entries) + " entries");
      Load load = new Load(type, node.redisPort(), progress);
      if (phases.contains(Phase.MEASURE)) {
        measurement.measure(type, entries, node, load);
      } else {
        load.fillTo(entries);
      }
      try (Lifecycle lifecycle = new Lifecycle(node, type, load.size(), progress)) {
        check(type, Phase.KILL, lifecycle::survivesKill);
        check(type, Phase.BACKUP, lifecycle::isRestoredFromBackup);
        check(type, Phase.PEER, lifecycle::reachesEmptyPeer);
        check(type, Phase.STANDBY, lifecycle::reachesNewStandby);
        check(type, Phase.DELETE, lifecycle::freesDiskSpace);
        if (!Set.of(Phase.MEASURE, Phase.SALES).containsAll(phases)) {
          measurement.addPeak(type + ", any node in the checks", lifecycle.peakMegabytes());
        }
      }
    }
    if (phases.contains(Phase.MEASURE)) {
      measurement.measureKvrocks(type, entries);
    }
  }

  private void check(CollectionType type, Phase phase, Step step) throws Exception {
    if (phases.contains(phase)) {
      report.progress(type + ": phase " + phase + " begins");
      long began = System.nanoTime();
      step.run();
      checks.row(type, phase, Wait.millisSince(began) / 1000);
      report.progress(type + ": phase " + phase + " passed");
    }
  }
}
