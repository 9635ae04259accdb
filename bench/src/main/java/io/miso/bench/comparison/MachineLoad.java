package io.miso.bench.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** How busy the processors of this machine are, whoever keeps them so. Known on Linux alone. */
public final class MachineLoad {
  private static final Path STAT = Path.of("/proc/stat");
  private static final Pattern SPACES = Pattern.compile(" +");
  /** Columns of the first line: user, nice, system, idle, iowait, irq, softirq, steal. */
  private static final int IDLE = 3;

  private static final int COLUMNS = 8;

  /** How busy others may keep the machine without a word. */
  private static final double QUIET = 0.1;

  private static final long LISTEN_MILLIS = 2_000;

  private MachineLoad() {}

  /** Says how busy others keep the machine, for a while in which nothing is measured. */
  public static OptionalDouble report() throws IOException, InterruptedException {
    OptionalDouble others = whileIdle(LISTEN_MILLIS);
    if (others.isPresent()) {
      double busy = others.getAsDouble();
      System.out.printf(
          "other processes keep %.0f %% of this machine busy%s%n",
          busy * 100,
          busy > QUIET
              ? "; the results will be unreliable, so repeat the run when it is idle"
              : "");
    }
    return others;
  }

  /** What is runnable beside us right now: the share of time that the processors do not idle while we wait. */
  private static OptionalDouble whileIdle(long millis) throws IOException, InterruptedException {
    if (!Files.isReadable(STAT)) {
      return OptionalDouble.empty();
    }
    long[] before = ticks();
    Thread.sleep(millis);
    long[] after = ticks();
    long idle = after[IDLE] + after[IDLE + 1] - before[IDLE] - before[IDLE + 1];
    long all = LongStream.of(after).sum() - LongStream.of(before).sum();
    return all == 0 ? OptionalDouble.empty() : OptionalDouble.of(1 - (double) idle / all);
  }

  private static long[] ticks() throws IOException {
    List<String> lines = Files.readAllLines(STAT);
    return SPACES
        .splitAsStream(lines.get(0))
        .skip(1)
        .limit(COLUMNS)
        .mapToLong(Long::parseLong)
        .toArray();
  }
}
