package io.miso.bench.storage;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.bench.session.Outstanding;
import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** What storage costs an embedded node: additions to random counters in mode {@code async}, compared with mode {@code none}. */
public final class StorageBenchmark {
  private static final int WARMUP_ROUNDS = 3;
  private static final int IN_FLIGHT = 128;
  private static final String ASYNC = "async";
  private static final String NONE = "none";

  private record Turn(double perSecond, double cpuMicros) {}

  private StorageBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(Set.of("--counters", "--operations", "--rounds"), args);
      int count = report.setting("counters", arguments.number("--counters", 1, 100_000));
      int operations =
          report.setting("additions per round", arguments.number("--operations", 1, 1_000_000));
      int rounds = report.setting("rounds", arguments.number("--rounds", 1, 11));
      try (MisoNode stored = start(ASYNC);
          MisoNode inMemory = start(NONE);
          Miso withStorage = EmbeddedMiso.of(stored, "bench");
          Miso without = EmbeddedMiso.of(inMemory, "bench")) {
        Map<String, List<PNCounter>> counters =
            Map.of(ASYNC, counters(withStorage, count), NONE, counters(without, count));
        Turns<String, Turn> turns = new Turns<>();
        for (String mode : List.of(ASYNC, NONE)) {
          turns.add(mode, () -> add(counters.getOrDefault(mode, List.of()), operations));
        }
        turns.run(report, WARMUP_ROUNDS, rounds);
        counters.forEach((mode, all) -> Report.require(
            "the sum in mode " + mode,
            all.stream().mapToLong(PNCounter::getValue).sum(),
            (long) operations * (WARMUP_ROUNDS + rounds)));
        summarize(report, turns);
      }
    });
  }

  private static MisoNode start(String mode) throws IOException {
    return LocalNodes.start(Map.of(
        "miso.storage.mode", mode, "miso.storage.directory", Daemon.directory().toString()));
  }

  private static List<PNCounter> counters(Miso miso, int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> miso.statefulObject().getPNCounter("counter-" + number))
        .toList();
  }

  private static Turn add(List<PNCounter> counters, int operations) throws InterruptedException {
    long cpu = LocalNodes.processorNanos();
    double seconds = new Outstanding(
            () -> counters
                .get(ThreadLocalRandom.current().nextInt(counters.size()))
                .addAsync(1),
            operations)
        .run(IN_FLIGHT);
    return new Turn(operations / seconds, (LocalNodes.processorNanos() - cpu) / 1e3 / operations);
  }

  private static void summarize(Report report, Turns<String, Turn> turns) {
    Map<String, ToDoubleFunction<Turn>> columns = new LinkedHashMap<>();
    columns.put("additions/s", Turn::perSecond);
    columns.put("CPU per addition, µs", Turn::cpuMicros);
    turns.show(report, "additions", "storage mode", columns);
    report.atLeast(
        "throughput: mode `async` / mode `none`", turns.ratio(ASYNC, NONE, Turn::perSecond), 0.7);
  }
}
