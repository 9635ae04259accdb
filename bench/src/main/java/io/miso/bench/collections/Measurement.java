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

/** Fills collections, and compares their cost at the full size with that at a tenth. */
final class Measurement {
  private static final double MAX_GROWTH = 1.3;
  private static final int MAX_RESIDENT_MEGABYTES = 450;
  private static final int MAX_RANDOM_REQUESTS = 50_000;
  private static final int RESTARTS = 3;

  private record Cost(double cpuMicros, long writtenBytes, Series restartMs) {}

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

  void measure(CollectionType type, int size, Daemon node, Load load) throws Exception {
    Cost tenth = grow(type, node, load, size / 10, size / 20);
    Cost full = grow(type, node, load, size, size / 20);
    addRates(type, "MISO", load, tenth.writtenBytes() + full.writtenBytes(), node::peakMegabytes);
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

  /** Measures the last appends up to a size, after the earlier ones have warmed the JVM, and then restarts. */
  private Cost grow(CollectionType type, Daemon node, Load load, int size, int appends)
      throws IOException {
    load.fillTo(size - appends);
    double before = cpuMicros(node.process());
    load.fillTo(size);
    double cpuMicros = (cpuMicros(node.process()) - before) / appends;
    long written = writtenBytes(node.process());
    Series restartMs = timeRestarts(node, load);
    costs.row(type, size, cpuMicros, restartMs);
    report.progress("%s: at %s entries, an append takes %s µs of CPU time and a restart %s ms"
        .formatted(type, Table.text(size), Table.text(cpuMicros), Table.text(restartMs)));
    return new Cost(cpuMicros, written, restartMs);
  }

  private static Series timeRestarts(Daemon node, Load load) throws IOException {
    double[] millis = new double[RESTARTS];
    for (int i = 0; i < RESTARTS; i++) {
      node.stop();
      long began = System.nanoTime();
      node.start();
      load.readRandomly(1);
      millis[i] = Wait.millisSince(began);
    }
    return Series.of(millis);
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
