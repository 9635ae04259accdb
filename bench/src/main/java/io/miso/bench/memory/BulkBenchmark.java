package io.miso.bench.memory;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import redis.clients.jedis.Jedis;

/** Pipes many strings into one fresh server, then scans and flushes them. */
public final class BulkBenchmark {
  private static final int VALUE_BYTES = 100;

  /** Keeps the probe from taking CPU time from the load. */
  private static final Duration PROBE_PAUSE = Duration.ofMillis(5);

  private record Outcome(double seconds, double peakMegabytes, double longestWaitMs) {}

  private final String program = Objects.requireNonNull(System.getenv("BENCH_BASELINE"));
  private final Report report;
  private final int keys;
  private final Path commands;
  private final Table table;

  private BulkBenchmark(Report report, String... args) throws IOException {
    this.report = report;
    this.keys = report.setting(
        "keys", new Arguments(Set.of("--keys"), args).number("--keys", 1, 2_000_000));
    this.commands = Directories.create().resolve("commands");
    this.table = report.table(
        "server",
        "load, s",
        "peak resident memory, MiB",
        "longest wait during the load, ms",
        "during `SCAN`, ms",
        "during `FLUSHALL`, ms");
  }

  public static void main(String[] args) {
    Report.of(report -> new BulkBenchmark(report, args).run());
  }

  private void run() throws Exception {
    report.setting("baseline", RedisServer.version(program));
    writeCommands();
    String product = RedisServer.product(program);
    Outcome baseline;
    try (RedisServer server = RedisServer.start(program, List.of("--appendonly", "yes"))) {
      baseline = measure(product, server.process(), server.port());
    }
    Outcome miso = measure(Checkout.workingTree());
    report.atMost(
        "time of the load: MISO / " + product, Series.of(miso.seconds() / baseline.seconds()), 2.5);
    report.atMost(
        "peak resident memory: MISO / " + product,
        Series.of(miso.peakMegabytes() / baseline.peakMegabytes()),
        3);
    if (System.getenv("BENCH_AGAINST") != null) {
      Checkout reference = Checkout.reference();
      report
          .table("longest wait", "ratio")
          .row(
              "working tree / " + reference.name(),
              miso.longestWaitMs() / measure(reference).longestWaitMs());
    }
  }

  /** The values are random, so that no store can compress them. */
  private void writeCommands() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    byte[] value = new byte[VALUE_BYTES];
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(commands))) {
      for (int i = 0; i < keys; i++) {
        String key = "key:" + i;
        String head =
            "*3\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + VALUE_BYTES + "\r\n";
        random.nextBytes(value);
        out.write(head.getBytes(StandardCharsets.US_ASCII));
        out.write(value);
        out.write('\r');
        out.write('\n');
      }
    }
  }

  private Outcome measure(Checkout checkout) throws IOException {
    try (Daemon daemon = new Daemon(checkout).withRedisPort().start()) {
      return measure("MISO, " + checkout.name(), daemon.process(), daemon.redisPort());
    }
  }

  private Outcome measure(String name, MeasuredProcess server, int port) throws IOException {
    report.progress(name);
    try (Jedis client = RedisClients.connect("127.0.0.1", port, Daemon.REDIS_TIMEOUT_MS);
        Jedis other = RedisClients.connect("127.0.0.1", port, Daemon.REDIS_TIMEOUT_MS)) {
      other.select(1);
      // The first use of a database is no stall.
      other.get("probe");
      WaitProbe probe = new WaitProbe(other, PROBE_PAUSE);
      long start = System.nanoTime();
      double loadMs = probe.longestMsDuring(() -> pipe(port));
      double seconds = Wait.millisSince(start) / 1_000;
      double peak = server.mostResidentMegabytes();
      Waits waits = Waits.of(client, probe, keys);
      table.row(name, seconds, peak, loadMs, waits.scanMs(), waits.flushMs());
      return new Outcome(
          seconds, peak, Math.max(loadMs, Math.max(waits.scanMs(), waits.flushMs())));
    }
  }

  private void pipe(int port) {
    String cli = program.replace("-server", "-cli");
    try {
      Process process = new ProcessBuilder(cli, "-p", Integer.toString(port), "--pipe")
          .redirectInput(commands.toFile())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start();
      Report.require("the exit code of " + cli, process.onExit().join().exitValue(), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
