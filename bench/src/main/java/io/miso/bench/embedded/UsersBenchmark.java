package io.miso.bench.embedded;

import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.report.Turns;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Compares embedded stores in two JVMs that both read and write the profiles of many users. */
public final class UsersBenchmark {
  private UsersBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> run(report, report.setting("options", UsersOptions.parse(args))));
  }

  private static void run(Report report, UsersOptions options) throws Exception {
    Turns<String, UsersRun> turns = new Turns<>();
    for (Store store : options.stores()) {
      turns.add(store.label, () -> {
        UsersRun run = UsersRun.of(store, options);
        report.progress("  %s: %s operations/s, %s MB, created in %s s"
            .formatted(
                store,
                Table.text(run.perSecond()),
                Table.text(run.heapMegabytes()),
                Table.text(run.creationSeconds())));
        return run;
      });
    }
    turns.run(report, 0, options.rounds());
    Map<String, ToDoubleFunction<UsersRun>> columns = new LinkedHashMap<>();
    columns.put("operations/s, both JVMs", UsersRun::perSecond);
    columns.put("CPU per operation, µs", UsersRun::cpuMicros);
    columns.put("heap per JVM, MB", UsersRun::heapMegabytes);
    columns.put("time to create the users, s", UsersRun::creationSeconds);
    columns.put("reads that found no profile", UsersRun::emptyReads);
    turns.table(report, "users", "", columns);
    compare(report, turns, Store.MISO, 1.84);
    compare(report, turns, Store.MISO_READS, 0.7);
  }

  private static void compare(
      Report report, Turns<String, UsersRun> turns, Store store, double maxCreationRatio) {
    String baseline = Store.IMAP.label;
    if (turns.contenders().containsAll(List.of(store.label, baseline))) {
      String sides = store.label + " / " + baseline;
      report.atLeast(
          "throughput: " + sides, turns.ratio(store.label, baseline, UsersRun::perSecond), 2);
      report.atMost(
          "heap: " + sides, turns.ratio(store.label, baseline, UsersRun::heapMegabytes), 1.5);
      report.atMost(
          "time to create the users: " + sides,
          turns.ratio(store.label, baseline, UsersRun::creationSeconds),
          maxCreationRatio);
    }
  }
}
