package io.miso.bench.scaling;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.report.Turns;
import io.miso.bench.scaling.Deployment.Load;
import io.miso.node.MisoNode;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The study's two tables of replication: load on one of 20 nodes by the interval, and spread load by the number of nodes that run the function. Up to 30 nodes and
 * the client are in this one process, since as many JVMs would do nothing but compile on two cores. They share an actor system, and have real connections. They have storage only if {@code MISO_STORAGE_MODE} says so.
 */
public final class ReplicationBenchmark {
  private static final List<Integer> INTERVALS = List.of(0, 5, 10, 50, 200, 1_000, 5_000);
  private static final List<Integer> SIZES = List.of(5, 10, 20, 30);

  /** 211 MB for five million requests. */
  private static final double STUDY_BYTES = 211.0 / 5;

  /** The first turns also warm up the JVM for all later tables. */
  private static final int WARMUP_ROUNDS = 20;

  private static final int CONVERGENCES = 100;

  private final Report report;
  private final int rounds;
  private final int briefRounds;
  private final int requests;
  private final int seconds;
  private final List<MisoNode> nodes = new ArrayList<>();
  private final List<CounterClient> clients = new ArrayList<>();
  private final Map<Integer, Deployment> functions = new HashMap<>();

  private ReplicationBenchmark(Report report, Arguments arguments) {
    this.report = report;
    this.rounds = report.setting("rounds", arguments.number("--rounds", 1, 7));
    this.briefRounds = report.setting("rounds with 1 s turns", 6 * rounds);
    this.requests =
        report.setting("requests per turn", arguments.number("--requests", 1_000, 100_000));
    this.seconds = report.setting("maximum seconds per turn", arguments.number("--seconds", 1, 3));
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments =
          new Arguments(Set.of("--rounds", "--requests", "--seconds", "--spread"), args);
      ReplicationBenchmark benchmark = new ReplicationBenchmark(report, arguments);
      if (arguments.all("--spread").isEmpty()) {
        benchmark.run();
      } else {
        benchmark.spreadAlone(arguments.number("--spread", 6, 20));
      }
    });
  }

  /** Measures only the spread load on five nodes and on more. The first loads warm up the JVM. */
  private void spreadAlone(int size) throws Exception {
    growTo(5);
    growTo(size);
    for (int i = 0; i < rounds; i++) {
      on(5).load(5, 200, requests);
      on(size).load(size, 200, requests);
    }
    costsOfMoreNodes(size);
  }

  /** The nodes end with the process. */
  private void run() throws Exception {
    growTo(5);
    onFiveAlone();
    growTo(10);
    growTo(20);
    onOneNode();
    growTo(30);
    spread(5);
    spread(200);
    costsOfMoreNodes(20);
    convergence();
    report
        .table("heap per node after GC, MiB", "peak resident memory with 30 nodes, MiB")
        .row(heapOfANode(), MeasuredProcess.mostResidentMegabytes(ProcessHandle.current()));
  }

  /** A node paces its batches by the number of all its peers, so the cluster is no larger than a table needs. */
  private void growTo(int size) throws Exception {
    report.progress("starting " + size + " nodes");
    while (nodes.size() < size) {
      LocalNodes.joinInOneSystem(
          nodes,
          Map.of(
              "miso.storage.mode",
              Daemon.optionalStorageMode(),
              "miso.storage.directory",
              Directories.create().toString()));
      clients.add(new CounterClient(nodes.get(nodes.size() - 1).port()));
    }
    functions.put(
        size,
        new Deployment(List.copyOf(nodes), List.copyOf(clients), Duration.ofSeconds(seconds)));
  }

  private void onFiveAlone() throws Exception {
    Turns<Integer, Load> turns = new Turns<Integer, Load>()
        .add(5, () -> on(5).load(5, 5, requests))
        .run(report, WARMUP_ROUNDS, rounds);
    turns.table(report, "alone", "load on all nodes, 5 ms interval: cluster size", columns());
    report.atMost(
        "replicated bytes per request, 5 nodes, 5 ms interval: here / in the study",
        turns.of(5, load -> load.bytes() / STUDY_BYTES),
        0.1);
  }

  private void onOneNode() throws Exception {
    Turns<Integer, Load> turns = new Turns<>();
    INTERVALS.forEach(interval -> turns.add(interval, () -> on(20).load(1, interval, requests)));
    turns
        .run(report, 1, rounds)
        .show(report, "interval", "load on one of 20 nodes: interval, ms", columns());
    Turns<Integer, Load> brief = new Turns<>();
    for (int interval : List.of(0, 50, 5_000)) {
      brief.add(interval, () -> on(20).briefLoad(clients.subList(0, 1), interval));
    }
    brief
        .run(report, 0, briefRounds)
        .table(report, "brief", "load on one of 20 nodes, 1 s turns: interval, ms", briefColumns());
    report.atLeast(
        "throughput, load on one of 20 nodes: 0 ms / 5,000 ms interval",
        brief.ratio(0, 5_000, Load::perSecond),
        0.7);
    report.atLeast(
        "throughput, load on one of 20 nodes: 50 ms / 5,000 ms interval",
        brief.ratio(50, 5_000, Load::perSecond),
        0.95);
  }

  private void spread(int interval) throws Exception {
    Turns<Integer, Load> turns = new Turns<>();
    SIZES.forEach(size -> turns.add(size, () -> on(size).load(size, interval, requests)));
    turns
        .run(report, 0, rounds)
        .show(
            report,
            "spread-" + interval,
            "load on all nodes, " + interval + " ms interval: nodes",
            columns());
  }

  /** A collection stops all 30 nodes, so the times without one are told as well. */
  private void convergence() throws Exception {
    report.progress("convergence");
    double[] millis = new double[CONVERGENCES];
    List<Double> undisturbed = new ArrayList<>();
    for (int i = 0; i < millis.length; i++) {
      long before = collections();
      millis[i] = on(5).convergenceMs(200);
      if (collections() == before) {
        undisturbed.add(millis[i]);
      }
    }
    Series all = report.samples("convergence, ms", Series.of(millis));
    report.atMost(
        "time until 5 nodes converge, 200 ms interval, p99, ms",
        Series.of(all.quantile(0.99)),
        230);
    report
        .table(
            "convergence, ms", "samples with a GC pause, of 100", "maximum without a GC pause, ms")
        .row(
            all,
            CONVERGENCES - undisturbed.size(),
            Series.of(undisturbed, Double::doubleValue).most());
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  /** Separates the costs of more than five nodes: the client's connections, the nodes that are called, and the batches during the load. */
  private void costsOfMoreNodes(int size) throws Exception {
    List<CounterClient> five = clients.subList(0, 5);
    List<CounterClient> all = clients.subList(0, size);
    List<CounterClient> allToFive = IntStream.range(0, size)
        .mapToObj(number -> new CounterClient(nodes.get(number % 5).port()))
        .toList();
    String few = "5; " + size + "; 200 ms";
    String many = size + "; " + size + "; 200 ms";
    Turns<String, Load> turns = new Turns<String, Load>()
        .add("5; 5; 200 ms", () -> on(5).briefLoad(five, 200))
        .add(few, () -> on(5).briefLoad(allToFive, 200))
        .add(size + "; " + size + "; 5,000 ms", () -> on(size).briefLoad(all, 5_000))
        .add(many, () -> on(size).briefLoad(all, 200))
        .run(report, 1, briefRounds);
    String along = "nodes; client connections; interval";
    turns.show(report, "apart", "load on all nodes, 1 s turns: " + along, briefColumns());
    Table ratios = report.table(along, "throughput relative to the first row");
    for (String each : turns.contenders()) {
      ratios.row(each, turns.ratio(each, turns.contenders().get(0), Load::perSecond));
    }
    report.atLeast(
        "throughput, load on all nodes over %1$d connections, 200 ms interval: %1$d nodes / 5 nodes"
            .formatted(size),
        turns.ratio(many, few, Load::perSecond),
        0.7);
  }

  private static Map<String, ToDoubleFunction<Load>> columns() {
    Map<String, ToDoubleFunction<Load>> columns = new LinkedHashMap<>();
    columns.put("requests/s", Load::perSecond);
    columns.put("lag, ms", Load::lagMs);
    columns.put("batches/s", Load::batchesPerSecond);
    columns.put("bytes per request and node", Load::bytesPerNode);
    columns.put("CPU per request and node, µs", Load::processorMicrosPerNode);
    return columns;
  }

  private static Map<String, ToDoubleFunction<Load>> briefColumns() {
    Map<String, ToDoubleFunction<Load>> columns = new LinkedHashMap<>();
    columns.put("requests/s", Load::perSecond);
    columns.put("CPU per request, µs", Load::processorMicros);
    columns.put("CPU per request and node, µs", Load::processorMicrosPerNode);
    columns.put("batches/s", Load::batchesPerSecond);
    return columns;
  }

  private double heapOfANode() {
    return LocalNodes.heapBytes() / (double) (1 << 20) / nodes.size();
  }

  private Deployment on(int size) {
    return Objects.requireNonNull(functions.get(size));
  }
}
