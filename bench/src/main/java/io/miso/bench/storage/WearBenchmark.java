package io.miso.bench.storage;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.load.Window;
import io.miso.bench.report.Report;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** How much a daemon with default settings writes under a gateway's steady load, and at rest. */
public final class WearBenchmark {
  private static final int COUNTERS = 50_000;
  private static final int PER_OBJECT = 5_000;
  private static final int CHANGES_PER_SECOND = 200;

  /** Long enough for the node to evict all counters. */
  private static final int SETTLE_SECONDS = 45;

  private static final int REST_SECONDS = 30;

  /**
   * The kernel's counts of what a process has written.
   *
   * @param calls the bytes passed to system calls, including those for sockets
   * @param disk the bytes of the file pages that became dirty
   */
  private record Written(long calls, long disk) {
    static Written by(MeasuredProcess process) throws IOException {
      List<String> lines = Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"));
      return new Written(field(lines, "wchar: "), field(lines, "write_bytes: "));
    }

    Written since(Written before) {
      return new Written(calls - before.calls, disk - before.disk);
    }

    private static long field(List<String> lines, String name) {
      return lines.stream()
          .filter(line -> line.startsWith(name))
          .mapToLong(line -> Long.parseLong(line.substring(name.length())))
          .sum();
    }
  }

  private WearBenchmark() {}

  public static void main(String[] args) {
    Report.of(report -> {
      int seconds = report.setting(
          "seconds", new Arguments(Set.of("--seconds"), args).number("--seconds", 1, 120));
      // Otherwise the JVM's statistics file in the temporary directory would count as writes.
      try (Daemon daemon =
              new Daemon().withJavaOptions("-XX:-UsePerfData").withoutWarmUp().start();
          Miso miso = daemon.connect()) {
        new Window(100).send(COUNTERS, number -> counter(miso, number).addAsync(1));
        settle(report);
        Written before = Written.by(daemon.process());
        int changes = seconds * CHANGES_PER_SECOND;
        report.progress("changing counters for " + seconds + " s");
        change(miso, changes);
        settle(report);
        Written settled = Written.by(daemon.process());
        TimeUnit.SECONDS.sleep(REST_SECONDS);
        summarize(
            report, settled.since(before), changes, Written.by(daemon.process()).since(settled));
      }
    });
  }

  private static void settle(Report report) throws InterruptedException {
    report.progress("waiting " + SETTLE_SECONDS + " s for checkpoints");
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
  }

  private static void change(Miso miso, int changes) throws InterruptedException {
    Random random = new Random(1);
    long began = System.nanoTime();
    for (int i = 1; i <= changes; i++) {
      counter(miso, random.nextInt(COUNTERS)).add(1);
      TimeUnit.NANOSECONDS.sleep(
          began + TimeUnit.SECONDS.toNanos(i) / CHANGES_PER_SECOND - System.nanoTime());
    }
  }

  private static void summarize(Report report, Written busy, int changes, Written atRest) {
    double calls = (double) busy.calls() / changes;
    double disk = (double) busy.disk() / changes;
    double perDay = CHANGES_PER_SECOND * 86_400 / 1e9;
    report
        .table("counted as", "bytes per change", "GB per day")
        .row("system calls, including responses", calls, calls * perDay)
        .row("whole pages of 4 KiB", disk, disk * perDay);
    report.atMost("bytes written per change, by system calls", Series.of(calls), 1000);
    report.atMost("bytes written to the disk at rest", Series.of((double) atRest.disk()), 0);
  }

  private static PNCounter counter(Miso miso, int number) {
    return miso.statefulObject("devices-" + number / PER_OBJECT).getPNCounter("device-" + number);
  }
}
