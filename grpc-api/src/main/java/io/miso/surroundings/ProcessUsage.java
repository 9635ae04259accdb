package io.miso.surroundings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The CPU time and resident memory of this process, which the JVM does not report. */
public record ProcessUsage(Duration userTime, Duration systemTime, long residentBytes) {
  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s*(\\d+) kB$");

  /** The positions of utime and stime after the program's name; see proc_pid_stat(5). */
  private static final int USER_FIELD = 11;

  private static final int SYSTEM_FIELD = 12;

  /** Linux reports times in hundredths of a second on all supported processors. */
  private static final int TICK_MS = 10;

  /** Returns the current usage, or nothing on other systems than Linux. */
  public static Optional<ProcessUsage> read() {
    try {
      return parse(readOwn("stat"), readOwn("status"));
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  private static String readOwn(String file) throws IOException {
    return Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1);
  }

  static Optional<ProcessUsage> parse(String stat, String status) {
    // The name is in parentheses, and can itself contain them.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    Matcher resident = RESIDENT.matcher(status);
    if (fields.length <= SYSTEM_FIELD || !resident.find()) {
      return Optional.empty();
    }
    return Optional.of(new ProcessUsage(
        Duration.ofMillis(Long.parseLong(fields[USER_FIELD]) * TICK_MS),
        Duration.ofMillis(Long.parseLong(fields[SYSTEM_FIELD]) * TICK_MS),
        Long.parseLong(resident.group(1)) * 1024));
  }
}
