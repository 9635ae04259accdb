package io.miso.bench.memory;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.bench.session.Outstanding;
import io.miso.sdk.Miso;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;

/**
 * A large set and a small one in turns, each watched on one daemon while a function adds 100 elements a second on another. After each addition the watcher's
 * session adds to a counter, which shows whether its other calls suffer.
 */
public final class WatchedSetBenchmark {
  private static final int SMALL = 100;
  private static final int ADDITIONS = 200;
  private static final long GAP_NANOS = 10_000_000;

  /** That of a node which is told no other. */
  private static final double INTERVAL_MS = 200;

  /** In milliseconds. */
  private record Turn(Series additions, Series otherCalls, Series arrivals) {}

  private final ORSet<String> set;
  private final PNCounter other;
  private final Map<String, Long> underWay = new ConcurrentHashMap<>();
  private final Queue<Double> arrivals = new ConcurrentLinkedQueue<>();
  private final AtomicInteger told = new AtomicInteger();
  private final int elements;
  private int added;

  private WatchedSetBenchmark(Miso writer, Miso watcher, int elements) throws Exception {
    String name = "set-" + elements;
    this.elements = elements;
    set = writer.statefulObject().getORSet(name);
    other = watcher.statefulObject().getPNCounter("other");
    AtomicInteger next = new AtomicInteger();
    var unused =
        new Outstanding(() -> set.addAsync("element-" + next.getAndIncrement()), elements).run(800);
    writer.statefulObject().sync(Duration.ofMinutes(1));
    watcher.statefulObject().getORSet(name).watchChanges(change -> {
      change.added().stream()
          .map(underWay::get)
          .filter(Objects::nonNull)
          .forEach(began -> arrivals.add(Wait.millisSince(began)));
      told.addAndGet(change.added().size() - change.removed().size());
    });
    awaitTold(elements);
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments = new Arguments(Set.of("--elements", "--rounds"), args);
      int large = report.setting("elements", arguments.number("--elements", SMALL + 1, 1_000_000));
      int rounds = report.setting("rounds", arguments.number("--rounds", 1, 15));
      try (MeasuredProcess here = start("", large);
          MeasuredProcess there = start("127.0.0.1:" + here.port(), large);
          Miso writer = Daemon.connect("127.0.0.1", here.port());
          Miso watcher = Daemon.connect("127.0.0.1", there.port())) {
        Turns<Integer, Turn> turns = new Turns<>();
        for (int elements : List.of(SMALL, large)) {
          report.progress("filling a set of " + elements);
          turns.add(elements, new WatchedSetBenchmark(writer, watcher, elements)::turn);
        }
        summary(report, turns.run(report, 3, rounds), large);
      }
    });
  }

  private static MeasuredProcess start(String seed, int elements) throws IOException {
    ProcessBuilder command = new ProcessBuilder(Daemon.command());
    command
        .environment()
        .merge(
            "MISO_JAVA_OPTS",
            " -Dmiso.limits.elements-per-crdt=" + (elements + ADDITIONS),
            String::concat);
    return Daemon.start(command, Daemon.directory(), Map.of("MISO_SEEDS", seed));
  }

  /** Takes out again what it added, so that the small set stays small. */
  private Turn turn() throws Exception {
    double[] additions = new double[ADDITIONS];
    double[] otherCalls = new double[ADDITIONS];
    long first = System.nanoTime();
    for (int i = 0; i < ADDITIONS; i++) {
      TimeUnit.NANOSECONDS.sleep(first + i * GAP_NANOS - System.nanoTime());
      String element = "added-" + added++;
      long began = System.nanoTime();
      underWay.put(element, began);
      set.add(element);
      additions[i] = Wait.millisSince(began);
      began = System.nanoTime();
      other.add(1);
      otherCalls[i] = Wait.millisSince(began);
    }
    awaitTold(elements + ADDITIONS);
    Turn turn = new Turn(
        Series.of(additions), Series.of(otherCalls), Series.of(arrivals, Double::doubleValue));
    underWay.keySet().forEach(set::remove);
    awaitTold(elements);
    underWay.clear();
    arrivals.clear();
    return turn;
  }

  private void awaitTold(int size) throws Exception {
    Wait.until(
        "the watcher knows " + size + " elements", Duration.ofMillis(10), () -> told.get() == size);
  }

  private static void summary(Report report, Turns<Integer, Turn> turns, int large) {
    ToDoubleFunction<Turn> addition = turn -> turn.additions().median();
    ToDoubleFunction<Turn> otherCall = turn -> turn.otherCalls().median();
    ToDoubleFunction<Turn> latest = turn -> turn.arrivals().most();
    Map<String, ToDoubleFunction<Turn>> columns = new LinkedHashMap<>();
    columns.put("add, p50, ms", addition);
    columns.put("watcher's other calls, p50, ms", otherCall);
    columns.put("slowest notification per round, ms", latest);
    turns.show(report, "calls", "elements", columns);
    report.atMost(
        "latency of `add`, p50: large set / small set", turns.ratio(large, SMALL, addition), 1.5);
    report.atMost(
        "latency of the watcher's other calls, p50: large set / small set",
        turns.ratio(large, SMALL, otherCall),
        1.05);
    report.atMost(
        "slowest notification for the large set, in replication intervals",
        Series.of(turns.of(large, latest).most() / INTERVAL_MS),
        2);
  }
}
