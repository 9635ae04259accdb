package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.bench.writers.ThreadUsage;
import io.miso.bench.writers.Usage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** Fills collections, and compares their cost at the full size with that at a tenth. */
final class Measurement {
  private static final double MAX_GROWTH = 1.3;
  private static final int MAX_RESIDENT_MEGABYTES = 450;
  private static final int MAX_RANDOM_REQUESTS = 50_000;
  private static final int RESTARTS = 5;
  private static final int APPEND_TURNS = 10;

  /** A daemon with its collection. */
  private record Subject(Daemon node, Load load, int size) {}

  private record Cost(double cpuMicros, Series restartMs) {}

  private final Report report;
  private final boolean hasKvrocks = Boolean.parseBoolean(System.getenv("BENCH_KVROCKS"));
  private final Table costs;
  private final Table rates;

  Measurement(Report report) {
    this.report = report;
    this.costs = report.table("type", "entries", "CPU per append, µs", "restart, ms");
    this.rates = report.table(
        "type",
        "server",
        "peak resident MB",
        "disk bytes written per entry",
        "random reads/s",
        "random writes/s");
  }

  void measureKvrocks(CollectionType type, int size) throws Exception {
    if (!hasKvrocks) {
      rates.row(type, "Kvrocks: not measured, because kvrocks is not on the PATH", "", "", "", "");
      return;
    }
    report.setting("kvrocks", RedisServer.version(RedisServer.KVROCKS));
    try (RedisServer server = RedisServer.start(RedisServer.KVROCKS, List.of())) {
      Load load = new Load(type, server.port(), new Progress(report, type + " in Kvrocks"));
      load.fillTo(size);
      addRates(
          type,
          "Kvrocks",
          load,
          writtenBytes(server.process()),
          server.process()::mostResidentMegabytes);
    }
  }

  /** Fills a daemon's collection, and a tenth of it in another daemon. The two take turns, so a change in the machine's speed affects both alike. */
  void measure(CollectionType type, int size, Daemon node, Load load) throws Exception {
    List<Cost> compared;
    long written;
    try (Daemon small = SmallDaemons.named("tenth").start()) {
      Load smallLoad = new Load(type, small.redisPort(), new Progress(report, type + ", a tenth"));
      List<Subject> subjects =
          List.of(new Subject(node, load, size), new Subject(small, smallLoad, size / 10));
      double[] cpuMicros = timeAppends(subjects, size / 20);
      written = writtenBytes(node.process());
      compared = withRestarts(subjects, cpuMicros);
    }
    Cost full = compared.get(0);
    Cost tenth = compared.get(1);
    addCost(type, size / 10, tenth);
    addCost(type, size, full);
    node.start();
    addRates(type, "MISO", load, written, node::peakMegabytes);
    addPeak(type.toString(), node.peakMegabytes());
    report.atMost(
        type + ", CPU per append: full size / a tenth",
        Series.of(full.cpuMicros() / tenth.cpuMicros()),
        MAX_GROWTH);
    report.atMost(
        type + ", time to restart: full size / a tenth",
        full.restartMs().over(tenth.restartMs()),
        MAX_GROWTH);
  }

  void addPeak(String subject, double megabytes) {
    report.atMost(subject + ", peak resident MB", Series.of(megabytes), MAX_RESIDENT_MEGABYTES);
  }

  /** Fills the collections, and returns the CPU time of their last appends. The earlier ones have warmed the JVMs. */
  private static double[] timeAppends(List<Subject> subjects, int appends) throws IOException {
    subjects.forEach(each -> each.load().fillTo(each.size() - 2 * appends));
    // Both daemons start the timed turns with the usual backlog of checkpoints and compactions.
    appendInTurns(subjects, appends);
    double[] micros = new double[subjects.size()];
    for (int i = 0; i < micros.length; i++) {
      micros[i] = cpuMicros(subjects.get(i).node().process());
    }
    appendInTurns(subjects, appends);
    for (int i = 0; i < micros.length; i++) {
      micros[i] = (cpuMicros(subjects.get(i).node().process()) - micros[i]) / appends;
    }
    return micros;
  }

  private static void appendInTurns(List<Subject> subjects, int appends) {
    for (int turn = 0; turn < APPEND_TURNS; turn++) {
      int count = appends / APPEND_TURNS + (turn == 0 ? appends % APPEND_TURNS : 0);
      subjects.forEach(each -> each.load().fillTo(each.load().size() + count));
    }
  }

  private static List<Cost> withRestarts(List<Subject> subjects, double[] cpuMicros)
      throws IOException {
    for (Subject each : subjects) {
      each.node().stop();
    }
    double[][] millis = new double[subjects.size()][RESTARTS];
    for (int round = 0; round < RESTARTS; round++) {
      for (int i = 0; i < millis.length; i++) {
        long began = System.nanoTime();
        subjects.get(i).node().start();
        subjects.get(i).load().readRandomly(1);
        millis[i][round] = Wait.millisSince(began);
        subjects.get(i).node().stop();
      }
    }
    return IntStream.range(0, millis.length)
        .mapToObj(i -> new Cost(cpuMicros[i], Series.of(millis[i])))
        .toList();
  }

  private void addCost(CollectionType type, int size, Cost cost) {
    costs.row(type, size, cost.cpuMicros(), cost.restartMs());
    report.progress("%s: at %s entries, an append takes %s µs of CPU time and a restart %s ms"
        .formatted(
            type, Table.text(size), Table.text(cost.cpuMicros()), Table.text(cost.restartMs())));
  }

  private void addRates(
      CollectionType type,
      String server,
      Load load,
      long writtenBytes,
      Callable<Double> peakMegabytes)
      throws Exception {
    double perEntry = (double) writtenBytes / load.size();
    int requests = Math.min(MAX_RANDOM_REQUESTS, load.size() / 10);
    // The first round warms the server.
    load.readRandomly(requests);
    load.writeRandomly(requests);
    double reads = load.readRandomly(requests);
    double writes = load.writeRandomly(requests);
    double peak = peakMegabytes.call();
    rates.row(type, server, peak, perEntry, reads, writes);
    report.progress(
        "%s in %s: %.0f MB resident, %.0f bytes written per entry, %.0f reads/s, %.0f writes/s"
            .formatted(type, server, peak, perEntry, reads, writes));
  }

  private static long writtenBytes(MeasuredProcess process) throws IOException {
    return Usage.of(List.of(process.pid())).diskBytes();
  }

  /** Leaves out the JIT compilers, which would make the earlier appends seem more expensive. */
  private static double cpuMicros(MeasuredProcess process) throws IOException {
    return process.cpu().toNanos() / 1e3
        - ThreadUsage.of(List.of(process.pid())).micros(name -> name.contains("CompilerThre"));
  }
}
