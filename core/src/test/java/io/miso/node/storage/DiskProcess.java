package io.miso.node.storage;

import io.miso.node.identity.NodeClock;
import io.miso.surroundings.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Another process that takes a data directory, and its output. */
final class DiskProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader lines;

  private DiskProcess(Process process) {
    this.process = process;
    lines = process.inputReader(StandardCharsets.UTF_8);
  }

  static DiskProcess start(String what, Path directory) throws IOException {
    List<String> command = List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx128m",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        DiskProcess.class.getName(),
        what,
        directory.toString());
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

  /** Takes the directory over, and keeps it until the process is killed. */
  public static void main(String[] arguments) throws IOException {
    String name = arguments[0];
    System.out.println("asks");
    Turns.Taken taken = new Turns(Path.of(arguments[1]), name)
        .take(new Address(name, 5001), Duration.ofMinutes(1), NodeClock.system(), () -> {});
    System.out.println(taken.wasHandedOver() ? "took over" : "took");
    System.in.read();
    taken.directory().close();
  }
}
