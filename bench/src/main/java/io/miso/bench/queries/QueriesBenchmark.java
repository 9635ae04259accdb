package io.miso.bench.queries;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Latencies;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Times a query for 20 documents among few and among many, in alternating turns. */
public final class QueriesBenchmark {
  private static final int FEW = 10_000;
  private static final int WARM_UP_ROUNDS = 3;

  private record Contender(String name, int size, Store store, List<Latencies> rounds) {
    Contender(String name, int size, Store store) {
      this(name, size, store, new ArrayList<>());
    }

    Series medians() {
      return Series.of(rounds, Latencies::median);
    }
  }

  private QueriesBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments given = new Arguments(Set.of("--documents", "--rounds", "--calls"), args);
      int many = report.setting(
          "documents",
          given.number("--documents", FEW, 1_000_000) / Store.GROUP_SIZE * Store.GROUP_SIZE);
      int rounds = report.setting("rounds", given.number("--rounds", 1, 9));
      int calls = report.setting("calls", given.number("--calls", 100, 2_000));
      report.progress("filling the servers");
      try (Store misoFew = new MisoStore(FEW);
          MisoStore misoMany = new MisoStore(many);
          Store hazelcastFew = new HazelcastStore(FEW);
          Store hazelcastMany = new HazelcastStore(many)) {
        List<Contender> all = List.of(
            new Contender("MISO", FEW, misoFew),
            new Contender("MISO", many, misoMany),
            new Contender("Hazelcast", FEW, hazelcastFew),
            new Contender("Hazelcast", many, hazelcastMany));
        report.progress("measuring");
        measure(all, rounds, calls);
        describe(report, all);
        report.table("MISO", "seconds").row("building the larger index", misoMany.buildSeconds);
      }
    });
  }

  private static void measure(List<Contender> all, int rounds, int calls)
      throws InterruptedException {
    Random random = new Random(1);
    for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
      for (Contender each : all) {
        int groups = each.size() / Store.GROUP_SIZE;
        Latencies turn = Latencies.of(
            calls,
            () -> Report.require(
                "the size of a group",
                each.store().fetch(random.nextInt(groups)),
                Store.GROUP_SIZE));
        if (round >= 0) {
          each.rounds().add(turn);
        }
      }
    }
  }

  private static void describe(Report report, List<Contender> all) throws IOException {
    Table table =
        report.table("server", "documents", "median, µs", "p99, µs", "peak resident memory, MiB");
    for (Contender each : all) {
      table.row(
          each.name(),
          each.size(),
          report.samples(each.name() + ", " + each.size(), each.medians()),
          Series.of(each.rounds(), Latencies::percentile99),
          each.store().server().mostResidentMegabytes());
    }
    report.atMost(
        "MISO's time: many documents / few",
        all.get(1).medians().over(all.get(0).medians()),
        2);
    report
        .table("ratio of times", "result")
        .row(
            "Hazelcast: many documents / few",
            all.get(3).medians().over(all.get(2).medians()))
        .row(
            "many documents: MISO / Hazelcast",
            all.get(1).medians().over(all.get(3).medians()));
  }
}
