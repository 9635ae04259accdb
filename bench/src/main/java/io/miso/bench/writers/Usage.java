package io.miso.bench.writers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The resources that the servers have used, from proc(5). Finished child processes count, such as those that rewrite an append-only file.
 *
 * @param residentBytes of the largest server
 */
public record Usage(long cpuMicros, long clientCpuMicros, long diskBytes, long residentBytes) {
  private static final long MICROS_PER_TICK = 10_000;

  public static Usage of(List<Long> servers) throws IOException {
    long cpu = 0;
    long disk = 0;
    long resident = 0;
    for (long pid : servers) {
      Path process = Path.of("/proc", Long.toString(pid));
      cpu += readCpuMicros(process);
      disk += field(process.resolve("io"), "write_bytes:");
      resident = Math.max(resident, 1024 * field(process.resolve("status"), "VmRSS:"));
    }
    return new Usage(cpu, readCpuMicros(Path.of("/proc/self")), disk, resident);
  }

  Usage since(Usage start) {
    return new Usage(
        cpuMicros - start.cpuMicros,
        clientCpuMicros - start.clientCpuMicros,
        diskBytes - start.diskBytes,
        residentBytes);
  }

  /** Adds utime, stime, cutime and cstime. The program's name before them may contain spaces. */
  private static long readCpuMicros(Path process) throws IOException {
    String stat = Files.readString(process.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return MICROS_PER_TICK
        * Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
  }

  private static long field(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
        .findFirst()
        .orElseThrow(() -> new IOException(file + " has no field " + name));
  }
}
