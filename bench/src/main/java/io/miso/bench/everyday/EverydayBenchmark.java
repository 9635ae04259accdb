package io.miso.bench.everyday;

import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.everyday.Contender.Result;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.report.Turns;
import java.time.Duration;
import java.util.Map;

/** Runs each workload on the two stores of each setup in alternating turns, checks the stored values, and reports the throughput ratios. */
public final class EverydayBenchmark {
  private static final String SUBJECT = "MISO";
  private static final String BASELINE = "baseline";

  /** A store and the client that loads it. */
  private record Side(Store store, Client client) {}

  private final Report report;
  private final Options options;
  private final Duration turnLength;
  private final Table details;

  private EverydayBenchmark(Report report, Options options) {
    this.report = report;
    this.options = options;
    this.turnLength = Duration.ofSeconds(options.seconds());
    this.details = report.table(
        "workload: MISO / baseline",
        "MISO, ops/s",
        "baseline, ops/s",
        "server CPU per op, µs",
        "client CPU per op, µs",
        "keys checked");
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Options options = report.setting("options", Options.parse(args));
      report.setting("Redis", RedisServer.version(RedisStore.PROGRAM));
      EverydayBenchmark benchmark = new EverydayBenchmark(report, options);
      for (Setup setup : options.setups()) {
        benchmark.run(setup);
      }
    });
  }

  private void run(Setup setup) throws Exception {
    report.progress("starting " + setup.description);
    try (Store subject = setup.startSubject();
        Store baseline = setup.startBaseline()) {
      if (setup == Setup.PYTHON || setup == Setup.NODE) {
        try (ScriptClient first = script(setup, subject);
            ScriptClient second = script(setup, baseline)) {
          runWorkloads(setup, new Side(subject, first), new Side(baseline, second));
        }
      } else {
        runWorkloads(setup, new Side(subject, subject), new Side(baseline, baseline));
      }
    }
  }

  private static ScriptClient script(Setup setup, Store store) throws Exception {
    return setup == Setup.PYTHON ? ScriptClient.python(store) : ScriptClient.node(store);
  }

  private void runWorkloads(Setup setup, Side subject, Side baseline) throws Exception {
    for (Map.Entry<Workload, Double> target : setup.targets().entrySet()) {
      Workload workload = target.getKey();
      if (!options.workloads().contains(workload)) {
        continue;
      }
      String what = workload.description + ": " + setup.description;
      report.progress(what);
      try {
        compare(
            what,
            warmedUp(SUBJECT, setup, workload, subject),
            warmedUp(BASELINE, setup, workload, baseline),
            target.getValue());
      } catch (Client.Refused e) {
        report.progress("refused: " + e.getMessage());
        report.refused(what, target.getValue(), String.valueOf(e.getMessage()));
      }
    }
  }

  private Contender warmedUp(String name, Setup setup, Workload workload, Side side)
      throws Exception {
    Ledger ledger = new Ledger(workload, options.keys(), options.keysPerObject(), System::nanoTime);
    Contender contender =
        new Contender(name, side.store(), side.client(), ledger, setup == Setup.EMBEDDED_PEER);
    // Redis has no JIT compiler. One turn warms up its client and creates the keys.
    int turns =
        side.store() instanceof RedisStore ? Math.min(1, options.warmup()) : options.warmup();
    for (int turn = 0; turn < turns; turn++) {
      var unused = contender.runTurn(turnLength);
    }
    return contender;
  }

  private void compare(String what, Contender subject, Contender baseline, double target)
      throws Exception {
    Turns<String, Result> turns = new Turns<String, Result>()
        .add(SUBJECT, () -> subject.runTurn(turnLength))
        .add(BASELINE, () -> baseline.runTurn(turnLength))
        .run(report, 0, options.turns());
    String checked = Table.text(subject.check()) + " / " + Table.text(baseline.check());
    Series ratio = turns.ratio(SUBJECT, BASELINE, Result::perSecond);
    report.progress(
        "ratio " + Table.text(ratio) + "; the values of " + checked + " keys are right");
    report.atLeast(what, ratio, target);
    details.row(
        what,
        report.samples(what + "; MISO, ops/s", turns.of(SUBJECT, Result::perSecond)),
        report.samples(what + "; baseline, ops/s", turns.of(BASELINE, Result::perSecond)),
        turns.medians(SUBJECT, BASELINE, Result::serverCpu),
        turns.medians(SUBJECT, BASELINE, Result::clientCpu),
        checked);
  }
}
