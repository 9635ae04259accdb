package io.miso.node.storage;

import io.miso.node.identity.NodeClock;
import io.miso.surroundings.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Another process with a disk of its own, and what it prints. */
final class DiskProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader lines;

  private DiskProcess(Process process) {
    this.process = process;
    lines = process.inputReader(StandardCharsets.UTF_8);
  }

  static DiskProcess start(String what, Path directory) throws IOException {
    return start(List.of(), what, directory);
  }

  /** No file of the process may grow beyond this: for it, the disk is full then. */
  static DiskProcess startWithin(int fileKilobytes, String what, Path directory)
      throws IOException {
    // Half kilobytes for POSIX, whole ones for bash.
    return start(
        List.of("bash", "-c", "ulimit -f " + fileKilobytes + " && exec \"$0\" \"$@\""),
        what,
        directory);
  }

  private static DiskProcess start(List<String> shell, String what, Path directory)
      throws IOException {
    List<String> command = new ArrayList<>(shell);
    command.addAll(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx128m",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        DiskProcess.class.getName(),
        what,
        directory.toString()));
    return new DiskProcess(new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start());
  }

  /** The next line, or "ended". */
  String line() throws IOException {
    String line = lines.readLine();
    return line == null ? "ended" : line;
  }

  /** SIGKILL, and what was printed before it. */
  List<String> kill() throws InterruptedException {
    // The process itself would close what it printed.
    process.toHandle().destroyForcibly();
    process.waitFor();
    return lines.lines().toList();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    switch (arguments[0]) {
      case "open" -> open(directory);
      case "count" -> count(directory);
      case "fill" -> fill(directory);
      case "overwrite" -> overwrite(directory);
      case "first", "second" -> take(directory, arguments[0]);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static void open(Path directory) throws IOException {
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.commit(Map.of(), List.of());
      System.out.println("open");
    } catch (DiskException e) {
      System.out.println(e.reason());
    }
  }

  /** Takes the directory over, and keeps it until it is killed. */
  private static void take(Path directory, String name) throws IOException {
    System.out.println("asks");
    Turns.Taken taken = new Turns(directory, name)
        .take(new Address(name, 5001), Duration.ofMinutes(1), NodeClock.system(), () -> {});
    MvDisk.open(taken.directory()).commit(Map.of(), List.of());
    System.out.println(taken.wasHandedOver() ? "took over" : "took");
    System.in.read();
  }

  /** Commit n holds n and n again under 0, and no longer what is {@link #KEPT} older. Printed once it is on disk. What comes and goes below 0 leaves something
   * to compact.
   */
  private static void count(Path directory) throws IOException {
    MvDisk disk = MvDisk.open(directory);
    long[] last = {0};
    disk.read((number, record) -> last[0] = Math.max(last[0], number));
    for (long next = last[0] + 1; ; next++) {
      Map<Long, byte[]> written = new TreeMap<>(Map.of(0L, record(next), next, record(next)));
      List<Long> removed = new ArrayList<>(LongStream.range(-50, 0).boxed().toList());
      if (next % 20 == 0) {
        removed.forEach(number -> written.put(number, new byte[20_000]));
        removed.clear();
      }
      removed.add(next - KEPT);
      disk.commit(written, removed);
      System.out.println(next);
      disk.compact();
    }
  }

  static final int KEPT = 300;

  static byte[] record(long number) {
    return Stream.generate(() -> Long.toString(number))
        .limit(1 + number % 50)
        .reduce("", String::concat)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Room for one large record and not for two. */
  private static void fill(Path directory) throws IOException {
    byte[] large = new byte[600 << 10];
    try (MvDisk disk = MvDisk.open(directory)) {
      commit(disk, "small", Map.of(1L, record(1)), List.of());
      commit(disk, "large", Map.of(2L, large), List.of());
      commit(disk, "another large", Map.of(1L, record(7), 3L, large), List.of());
      disk.read((number, record) -> System.out.println(number + " has " + record.length));
      commit(disk, "removal", Map.of(), List.of(2L));
      commit(disk, "small", Map.of(4L, record(4)), List.of());
      commit(disk, "another large", Map.of(1L, record(7), 3L, large), List.of());
      disk.read((number, record) -> System.out.println(number + " has " + record.length));
    }
  }

  /** Changes records, and never compacts, until the disk is full; then it compacts. */
  private static void overwrite(Path directory) throws IOException {
    Random random = new Random(1);
    Map<Long, byte[]> all = new TreeMap<>();
    LongStream.range(0, 1000).forEach(number -> all.put(number, new byte[200]));
    try (MvDisk disk = MvDisk.open(directory)) {
      commit(disk, "all", all, List.of());
      Map<Long, byte[]> some = new TreeMap<>();
      try {
        while (true) {
          some.clear();
          random.longs(50, 0, 1000).forEach(number -> some.put(number, new byte[200]));
          disk.commit(some, List.of());
        }
      } catch (DiskException e) {
        System.out.println(e.reason());
      }
      Path file = directory.resolve("miso.store");
      long full = Files.size(file);
      while (disk.compact()) {
        // Another step.
      }
      System.out.println(Files.size(file) < full / 2 ? "shrunk" : "as large");
      commit(disk, "some", some, List.of());
    }
  }

  private static void commit(
      MvDisk disk, String what, Map<Long, byte[]> written, Collection<Long> removed) {
    try {
      disk.commit(written, removed);
      System.out.println(what + ": committed");
    } catch (DiskException e) {
      System.out.println(what + ": " + e.reason());
    }
  }
}
