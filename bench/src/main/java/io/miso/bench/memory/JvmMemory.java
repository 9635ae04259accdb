package io.miso.bench.memory;

import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a running JVM has its memory for, as {@code jcmd} and Linux tell. */
record JvmMemory(long pid) {
  private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");
  private static final Pattern ADDRESS = Pattern.compile("0x(\\p{XDigit}+)");
  private static final Pattern MAPPING = Pattern.compile("(\\p{XDigit}+)-\\p{XDigit}+ ");
  private static final Pattern RESIDENT = Pattern.compile("Rss: +(\\d+) kB");

  /** Bytes of the machine's memory. */
  record Resident(long heap, long rest) {}

  /** The bytes of each class after a collection, which this has it make. */
  Map<String, Long> heapByClass() throws IOException, InterruptedException {
    return found(CLASS, "GC.class_histogram")
        .results()
        .collect(Collectors.toMap(
            line -> line.group(2), line -> Long.parseLong(line.group(1)), Long::sum));
  }

  Resident resident() throws IOException, InterruptedException {
    LongSummaryStatistics addresses = found(ADDRESS, "GC.heap_info")
        .results()
        .mapToLong(address -> Long.parseUnsignedLong(address.group(1), 16))
        .summaryStatistics();
    long heap = 0;
    long all = 0;
    long start = 0;
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps"))) {
      Matcher mapping = MAPPING.matcher(line);
      Matcher resident = RESIDENT.matcher(line);
      if (mapping.lookingAt()) {
        start = Long.parseUnsignedLong(mapping.group(1), 16);
      } else if (resident.matches()) {
        long bytes = Long.parseLong(resident.group(1)) * 1024;
        all += bytes;
        heap += start >= addresses.getMin() && start < addresses.getMax() ? bytes : 0;
      }
    }
    return new Resident(heap, all - heap);
  }

  /** Has at least one match. */
  private Matcher found(Pattern wanted, String command) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String answer = MeasuredProcess.output(List.of(jcmd, Long.toString(pid), command));
    Matcher matcher = wanted.matcher(answer);
    if (!matcher.find()) {
      throw new IOException("process " + pid + " answers " + command + " with: " + answer);
    }
    return matcher.reset();
  }
}
