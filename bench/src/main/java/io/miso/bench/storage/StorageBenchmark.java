package io.miso.bench.storage;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.node.storage.Disk;
import io.miso.node.storage.MvDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/**
 * The file of a node that holds small counters, and how long commits take, while some counters are changed at random every 50 ms, and while as many
 * are deleted. Then all but a few are deleted at once.
 */
public final class StorageBenchmark {
  private static final List<Integer> SIZES = List.of(10_000, 100_000, 1_000_000);

  /** Of a counter that three nodes wrote, with its name. */
  private static final int RECORD_BYTES = 150;

  private static final int LOADED_AT_ONCE = 10_000;
  private static final int CHANGED_AT_ONCE = 100;
  private static final long INTERVAL_NANOS = 50_000_000;
  private static final int COMMITS = 600;

  /** One of so many is left in the end. */
  private static final int LEFT = 100;

  private static final Path PROCESS = Path.of("/proc/self/io");
  private static final String WRITTEN = "wchar: ";

  private final Random random = new Random(1);
  private final Path directory;
  private final Disk disk;
  private final int counters;
  private final List<Long> nanos = new ArrayList<>();
  private long mostBytes;
  private long due;
  private long writtenBefore;

  private StorageBenchmark(Path directory, int counters) throws IOException {
    this.directory = directory;
    this.disk = MvDisk.open(directory);
    this.counters = counters;
  }

  /**
   * Runs it.
   *
   * @param args how many counters, for each line; 10,000, 100,000 and 1,000,000 where there are none
   */
  public static void main(String[] args) {
    Report.of(report -> {
      Table table = report.table(
          "counters",
          "",
          "live data, MB",
          "file, MB",
          "peak file size, MB",
          "after compaction, MB",
          "commits",
          "written per commit, KB",
          "commit, p50, ms",
          "p99, ms",
          "maximum, ms");
      Plot plot = report.plot("commits", new Plot("Commit time, p50, ms", "counters"));
      for (int size : report.setting("sizes", Arguments.sizes(2 * CHANGED_AT_ONCE, SIZES, args))) {
        report.progress(size + " counters");
        new StorageBenchmark(Daemon.directory(), size)
            .run(
                table,
                (what, millis) -> plot.add(
                    what,
                    Table.text(size),
                    report.samples(size + "; " + what, millis).median()));
      }
    });
  }

  private void run(Table table, BiConsumer<String, Series> commits)
      throws IOException, InterruptedException {
    try (disk) {
      for (long first = 0; first < counters; first += LOADED_AT_ONCE) {
        disk.commit(
            records(LongStream.range(first, Math.min(counters, first + LOADED_AT_ONCE))),
            List.of());
        disk.compact();
      }
      begin();
      for (int i = 0; i < COMMITS; i++) {
        commit(records(random.longs(CHANGED_AT_ONCE, 0, counters)), List.of());
      }
      commits.accept("changed", row(table, "changed", counters));

      List<Long> numbers = new ArrayList<>(LongStream.range(0, counters).boxed().toList());
      Collections.shuffle(numbers, random);
      int left = counters / LEFT;
      int last = counters;
      begin();
      for (int i = 0; i < COMMITS && last - CHANGED_AT_ONCE >= left; i++) {
        commit(Map.of(), numbers.subList(last - CHANGED_AT_ONCE, last));
        last -= CHANGED_AT_ONCE;
      }
      disk.commit(Map.of(), numbers.subList(left, last));
      commits.accept("deleted", row(table, "deleted", left));
    }
  }

  private Map<Long, byte[]> records(LongStream numbers) {
    Map<Long, byte[]> records = new TreeMap<>();
    numbers.forEach(number -> {
      byte[] record = new byte[RECORD_BYTES];
      random.nextBytes(record);
      records.put(number, record);
    });
    return records;
  }

  private void begin() throws IOException {
    nanos.clear();
    mostBytes = size();
    writtenBefore = written();
  }

  /** As a node does it: the file is compacted by steps until the next commit is due, which waits for the end of a step. */
  private void commit(Map<Long, byte[]> written, Collection<Long> removed)
      throws IOException, InterruptedException {
    due = Math.max(due + INTERVAL_NANOS, System.nanoTime());
    while (disk.compact() && System.nanoTime() < due) {
      mostBytes = Math.max(mostBytes, size());
    }
    TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    disk.commit(written, removed);
    nanos.add(System.nanoTime() - due);
    mostBytes = Math.max(mostBytes, size());
  }

  private long size() throws IOException {
    return Files.size(directory.resolve("miso.store"));
  }

  /** By this process, to anything. */
  private static long written() throws IOException {
    return Files.readAllLines(PROCESS).stream()
        .filter(line -> line.startsWith(WRITTEN))
        .mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length())))
        .sum();
  }

  /** Answers the milliseconds of each commit. */
  private Series row(Table table, String what, int left) throws IOException {
    double state = (double) left * RECORD_BYTES / 1e6;
    double busy = size() / 1e6;
    double written = written() - writtenBefore;
    while (disk.compact()) {}
    Series millis = Series.of(nanos, each -> each / 1e6);
    table.row(
        counters,
        what,
        state,
        busy,
        mostBytes / 1e6,
        size() / 1e6,
        millis.size(),
        written / 1e3 / millis.size(),
        millis.median(),
        millis.quantile(0.99),
        millis.most());
    return millis;
  }
}
