package io.miso.bench.scaling;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Latencies;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.session.Outstanding;
import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * What one thing costs a node when there is ten and a hundred times as much of it, and little of all else. The node has a disk; it, its peers and its functions are
 * in this process, which is warm, so that a start shows what grows and not the JVM.
 */
public final class GrowthBenchmark implements AutoCloseable {
  private static final int CALLS = 300;
  private static final int TURNS = 11;

  /** Until the compiler has done most of its work on an addition. */
  private static final int PRACTICE = 60_000;

  /** With the usual heartbeats and comparisons, a hundred nodes leave nothing of two cores. */
  private static final Map<String, String> QUIET = Map.of(
      "miso.peers.heartbeat-interval", "20 s",
      "miso.peers.acceptable-pause", "60 s",
      "miso.replication.repair-interval", "120 s");

  private enum Growing {
    CRDTS(1_000),
    ELEMENTS(1_000),
    FUNCTIONS(9),
    SESSIONS(10),
    RETIRED(1),
    /** Last: what so many leave on the heap takes a while to go. */
    NODES(1);

    private final int usual;

    Growing(int usual) {
      this.usual = usual;
    }

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * What a size came to.
   *
   * @param addition its time, relative to that on a node that has next to nothing
   * @param joinMs from the start of another node until it has all of the function
   */
  private record Costs(
      Series additionMicros,
      Series addition,
      double heapMegabytes,
      double joinMs,
      double restartMs) {}

  private final Map<String, Object> settings = withDisk();
  private final List<MisoNode> cluster = new ArrayList<>(List.of(LocalNodes.start(settings)));
  private final List<Miso> sessions = new ArrayList<>();
  private final StatefulObject object = connect().statefulObject();

  private GrowthBenchmark() throws IOException {}

  private static Map<String, Object> withDisk() throws IOException {
    Map<String, Object> all = new HashMap<>(QUIET);
    all.put("miso.storage.directory", Daemon.directory().toString());
    all.put("miso.limits.crdts-per-object", 1_000_000);
    return all;
  }

  public static void main(String[] args) {
    Report.of(report -> {
      int mostNodes = report.setting(
          "maximum nodes", new Arguments(Set.of("--nodes"), args).number("--nodes", 11, 100));
      GrowthBenchmark small = new GrowthBenchmark(); // ends with the process
      for (Growing warming :
          List.of(Growing.CRDTS, Growing.ELEMENTS, Growing.CRDTS, Growing.ELEMENTS)) {
        var unused = costs(warming, 20_000, small);
        var unusedToo = Latencies.of(PRACTICE / 4, small.addition(warming));
      }
      Table table = report.table(
          "dimension",
          "size",
          "add, p50, µs",
          "relative to an almost empty node",
          "heap, MB",
          "time for a new node to catch up, ms",
          "restart, ms");
      Plot additions = report.plot(
          "additions", new Plot("Latency of add, relative to an almost empty node", ""));
      Plot heaps = report.plot("heap", new Plot("Heap, MB", ""));
      Plot joins = report.plot("join", new Plot("Time for a new node to catch up, ms", ""));
      for (Growing what : Growing.values()) {
        for (int times : List.of(1, 10, 100)) {
          int size = what == Growing.NODES && times == 100 ? mostNodes : times * what.usual;
          String name = size + " " + what.label();
          report.progress(name);
          Costs costs = costs(what, size, small);
          table.row(
              what.label(),
              size,
              report.samples(name + "; add, µs", costs.additionMicros()),
              report.samples(name + "; relative to an almost empty node", costs.addition()),
              costs.heapMegabytes(),
              costs.joinMs(),
              costs.restartMs());
          String series = times == 1 ? "smallest" : times == 10 ? "ten times" : "largest";
          additions.add(series, what.label(), costs.addition().median());
          heaps.add(series, what.label(), costs.heapMegabytes());
          joins.add(series, what.label(), costs.joinMs());
        }
      }
    });
  }

  private static Costs costs(Growing what, int size, GrowthBenchmark small) throws Exception {
    try (GrowthBenchmark run = new GrowthBenchmark()) {
      long before = LocalNodes.heapBytes();
      run.grow(what, size);
      double heap = (LocalNodes.heapBytes() - before) / 1e6;
      double[] micros = new double[TURNS];
      double[] ratios = new double[TURNS];
      for (int i = 0; i < TURNS; i++) {
        micros[i] = Latencies.of(CALLS, run.addition(what)).median();
        ratios[i] = micros[i] / Latencies.of(CALLS, small.addition(what)).median();
      }
      long began = System.nanoTime();
      run.join();
      run.share();
      return new Costs(
          Series.of(micros), Series.of(ratios), heap, Wait.millisSince(began), run.restartMs());
    }
  }

  private Latencies.Call addition(Growing what) {
    return what == Growing.ELEMENTS
        ? () -> object.getORSet("set").add("0")
        : () -> sum(object).add(1);
  }

  private void grow(Growing what, int size) throws Exception {
    AtomicInteger next = new AtomicInteger();
    switch (what) {
      case CRDTS ->
        fill(size, () -> object.getPNCounter("c" + next.getAndIncrement()).addAsync(1));
      case ELEMENTS ->
        fill(size, () -> object.getORSet("set").addAsync("" + next.getAndIncrement()));
      case FUNCTIONS ->
        IntStream.range(1, size)
            .forEach(number -> sum(EmbeddedMiso.of(cluster.get(0), "f" + number).statefulObject())
                .add(1));
      case SESSIONS ->
        IntStream.range(1, size)
            .forEach(number -> sum(connect().statefulObject()).add(1));
      case NODES -> {
        while (cluster.size() < size) {
          LocalNodes.joinInOneSystem(cluster, QUIET);
          writeOnTheLast();
          share();
        }
      }
      case RETIRED -> {
        for (int i = 0; i < size; i++) {
          join();
          cluster.remove(1).close();
        }
        Report.require("the counter of retired replicas", sum(object).getValue(), size);
      }
    }
    share();
  }

  private static void fill(int size, Supplier<CompletionStage<?>> addition)
      throws InterruptedException {
    var unused = new Outstanding(addition, size).run(100);
  }

  /** Another node runs the function, and has written. */
  private void join() {
    LocalNodes.join(cluster, QUIET);
    writeOnTheLast();
  }

  private void writeOnTheLast() {
    sum(EmbeddedMiso.of(cluster.get(cluster.size() - 1), "bench").statefulObject())
        .add(1);
  }

  private void share() throws Exception {
    Wait.until(
        "all nodes have acknowledged the object",
        Duration.ofMillis(5),
        () -> object.sync(Duration.ofMinutes(1)).acknowledged().size() == cluster.size() - 1);
  }

  /** From the start to the first read. */
  private double restartMs() {
    long sum = sum(object).getValue();
    sessions.forEach(Miso::close);
    cluster.get(0).close();
    long began = System.nanoTime();
    cluster.set(0, LocalNodes.start(settings));
    Report.require(
        "the counter after a restart",
        Math.min(sum, sum(connect().statefulObject()).getValue()),
        sum);
    return Wait.millisSince(began);
  }

  private static PNCounter sum(StatefulObject object) {
    return object.getPNCounter("sum");
  }

  private Miso connect() {
    Miso session = Daemon.connect("127.0.0.1", cluster.get(0).port());
    sessions.add(session);
    return session;
  }

  @Override
  public void close() {
    sessions.forEach(Miso::close);
    cluster.parallelStream().forEach(MisoNode::close);
  }
}
