package io.miso.bench.embedded;

import io.miso.bench.comparison.Latencies;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Options;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.CallerThreads;
import io.miso.bench.load.Window;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Measures a node in this process, as a long-running function has it, beside an actor that does nothing and Akka Distributed Data: one caller that waits for each
 * answer, two threads with many additions under way, and reads.
 */
public final class CounterBenchmark {
  private static final Options DEFAULTS = new Options(31, 4, 50_000, 1_000_000);
  private static final int THREADS = 2;
  private static final Window WINDOW = new Window(64);
  private static final int READS = 1_000_000;
  private static final String MISO = "MISO";
  private static final String ACTOR = "empty actor";
  private static final String DDATA = "Akka Distributed Data";

  private record Turn(Latencies blocking, double perSecond, double cpuNanos) {
    double median() {
      return blocking.median();
    }
  }

  private CounterBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      Options options = report.setting("options", Options.parse(DEFAULTS, args));
      try (MisoNode node = LocalNodes.startAlone();
          Miso miso = EmbeddedMiso.of(node, "bench");
          EmptyActor actor = new EmptyActor();
          DistributedCounter ddata = new DistributedCounter()) {
        PNCounter counter = miso.statefulObject().getPNCounter("operations");
        Turns<String, Turn> turns = new Turns<String, Turn>()
            .add(MISO, () -> turn(options, () -> counter.add(1), () -> counter.addAsync(1)))
            .add(ACTOR, () -> turn(options, () -> actor.exchange().join(), actor::exchange))
            .add(DDATA, () -> turn(options, () -> ddata.add().join(), ddata::add))
            .run(report, options.warmupRounds(), options.rounds());
        long added = (options.warmupRounds() + options.rounds())
            * (options.calls() + (long) THREADS * options.operations());
        Report.require(DDATA, ddata.value(), added);
        summary(report, turns);
        report.atMost(
            "`getValue`, ns",
            Series.of(DoubleStream.generate(() -> readNanos(counter, added))
                .limit(options.rounds())
                .toArray()),
            1_000);
      }
    });
  }

  private static Turn turn(
      Options options, Latencies.Call blocking, Supplier<CompletionStage<Long>> addition)
      throws ExecutionException, InterruptedException {
    Latencies latencies = Latencies.of(options.calls(), blocking);
    long cpu = LocalNodes.processorNanos();
    long began = System.nanoTime();
    var unused = CallerThreads.start(THREADS, caller -> {
          WINDOW.send(options.operations(), number -> addition.get());
          return caller;
        })
        .await();
    double perSecond = THREADS * 1e3 * options.operations() / Wait.millisSince(began);
    return new Turn(
        latencies,
        perSecond,
        (double) (LocalNodes.processorNanos() - cpu) / options.operations() / THREADS);
  }

  private static double readNanos(PNCounter counter, long added) {
    long began = System.nanoTime();
    for (int i = 0; i < READS; i++) {
      Report.require(MISO, counter.getValue(), added);
    }
    return (double) (System.nanoTime() - began) / READS;
  }

  private static void summary(Report report, Turns<String, Turn> turns) {
    Map<String, ToDoubleFunction<Turn>> columns = new LinkedHashMap<>();
    columns.put("2 threads with 64 in flight each, ops/s", Turn::perSecond);
    columns.put("CPU per op, ns", Turn::cpuNanos);
    columns.put("blocking call, p50, µs", Turn::median);
    columns.put("p99, µs", turn -> turn.blocking().percentile99());
    turns.show(report, "additions", "", columns);
    report.atLeast(
        "throughput: MISO / empty actor", turns.ratio(MISO, ACTOR, Turn::perSecond), 0.8);
    report.atMost(
        "throughput: Akka Distributed Data / MISO", turns.ratio(DDATA, MISO, Turn::perSecond), 0.3);
    report.atMost(
        "latency of a blocking `add`, p50: MISO / empty actor",
        turns.ratio(MISO, ACTOR, Turn::median),
        1.5);
  }
}
