package io.miso.bench.writers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Reads from the log of the serial collector or of G1 how much a JVM allocates, and how much it promotes to the old generation. */
record GcLog(Path file) {
  private static final Pattern PAUSE =
      Pattern.compile("\\[(\\d+)ms\\] GC\\(\\d+\\) Pause (.*) (\\d+)M->(\\d+)M");
  private static final Pattern SERIAL_GENERATION =
      Pattern.compile("(DefNew|Tenured): (\\d+)K\\(\\d+K\\)->(\\d+)K");
  private static final Pattern G1_HEAP = Pattern.compile("garbage-first heap .* used (\\d+)K");
  private static final Pattern G1_COPIED_TO_OLD = Pattern.compile(
      "Old (?:PLAB allocation.* used|other allocation.* direct allocated): (\\d+)B");

  /**
   * One pause of the collector.
   *
   * @param allocated the bytes allocated since the previous pause
   * @param promoted empty unless the pause collects only the young generation, because the log does not tell promoted objects from moved old ones
   */
  record Pause(long timeMs, long allocated, OptionalLong promoted) {}

  /** Bytes in a period; NaN if the period had too few collections to tell. */
  record Volume(double allocated, double promoted) {
    Volume plus(Volume other) {
      return new Volume(allocated + other.allocated, promoted + other.promoted);
    }
  }

  String javaOption() {
    return "-Xlog:gc,gc+heap=debug,gc+plab=debug:file=" + file + ":timemillis:filecount=0";
  }

  /**
   * Returns the volume of a period with a steady load. Extrapolates from the time between its first and last pause, so that the size of the young
   * generation causes no rounding error.
   */
  Volume between(long fromMs, long toMs) throws IOException {
    List<Pause> all = pauses().stream()
        .filter(pause -> fromMs <= pause.timeMs() && pause.timeMs() <= toMs)
        .toList();
    if (all.size() < 2) {
      return new Volume(Double.NaN, Double.NaN);
    }
    Volume volume = sum(all.subList(1, all.size()));
    double scale = (double) (toMs - fromMs)
        / (all.get(all.size() - 1).timeMs() - all.get(0).timeMs());
    return new Volume(volume.allocated() * scale, volume.promoted() * scale);
  }

  /** Assumes that the share of bytes which the young collections promoted also holds for the other pauses. */
  static Volume sum(List<Pause> pauses) {
    List<Pause> young =
        pauses.stream().filter(pause -> pause.promoted().isPresent()).toList();
    double allocated = allocated(pauses);
    long promoted =
        young.stream().mapToLong(pause -> pause.promoted().orElseThrow()).sum();
    return new Volume(allocated, allocated * promoted / allocated(young));
  }

  private static double allocated(List<Pause> pauses) {
    return pauses.stream().mapToDouble(Pause::allocated).sum();
  }

  List<Pause> pauses() throws IOException {
    String log = Files.readString(file);
    if (!log.contains("Using Serial") && !log.contains("Using G1")) {
      throw new IOException(
          "cannot measure allocation, because the JVM uses neither the serial collector nor G1");
    }
    List<Pause> pauses = new ArrayList<>();
    long used = 0;
    long allocated = 0;
    int start = 0;
    for (Matcher pause = PAUSE.matcher(log); pause.find(); start = pause.end()) {
      Sizes sizes = Sizes.of(log.substring(start, pause.start()), pause);
      allocated += sizes.before() - used;
      used = sizes.after();
      String kind = pause.group(2);
      // G1's marking pauses free old regions, and leave the young generation to the next
      // collection.
      if (kind.startsWith("Young") || kind.startsWith("Full")) {
        boolean isYoung = kind.startsWith("Young") && !kind.contains("(Mixed)");
        pauses.add(new Pause(
            number(pause, 1),
            allocated,
            isYoung ? OptionalLong.of(sizes.addedToOld()) : OptionalLong.empty()));
        allocated = 0;
      }
    }
    return pauses;
  }

  /** The bytes on the heap around a pause. */
  private record Sizes(long before, long after, long addedToOld) {
    /** Prefers the details that precede the summary line, which has only whole megabytes. */
    static Sizes of(String details, MatchResult summary) {
      List<MatchResult> serial = SERIAL_GENERATION.matcher(details).results().toList();
      if (serial.size() == 2) {
        MatchResult young = serial.get(0);
        MatchResult old = serial.get(1);
        return new Sizes(
            (number(young, 2) + number(old, 2)) << 10,
            (number(young, 3) + number(old, 3)) << 10,
            (number(old, 3) - number(old, 2)) << 10);
      }
      long[] g1 = numbers(G1_HEAP, details).toArray();
      long copied = numbers(G1_COPIED_TO_OLD, details).sum();
      return g1.length == 2
          ? new Sizes(g1[0] << 10, g1[1] << 10, copied)
          : new Sizes(number(summary, 3) << 20, number(summary, 4) << 20, copied);
    }
  }

  private static LongStream numbers(Pattern pattern, String text) {
    return pattern.matcher(text).results().mapToLong(match -> number(match, 1));
  }

  private static long number(MatchResult match, int group) {
    return Long.parseLong(match.group(group));
  }
}
