package io.miso.app.child;

import io.miso.app.process.ReadyFile;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.app.process.Supervision;
import io.miso.app.terminal.UserFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A MISO process that this one started and supervises. It exits when this process dies in any way,
 * unless {@link #keep()} released it. Its output goes to a file in the run directory.
 */
public record ChildProcess(String name, Path log, Path readyFile, Process process) {
  private static final Duration GRACE = Duration.ofSeconds(8);

  /**
   * Starts a MISO command.
   *
   * @param name the name of the process in messages and file names
   * @param settings values for keys of {@code reference.conf} that have no environment variable
   * @param environment the child's {@code MISO_} variables; those of this process are not inherited
   */
  public static ChildProcess start(
      RunDirectory directory,
      String name,
      Map<String, String> settings,
      List<String> arguments,
      Map<String, String> environment) {
    Path base = directory.path().resolve(name);
    Path log = directory.logOf(name);
    List<String> all = new ArrayList<>(arguments);
    all.add("--supervised=" + base);
    ProcessBuilder builder = new ProcessBuilder(JavaCommand.of(settings, all));
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("MISO_"));
    builder.environment().putAll(environment);
    try {
      return new ChildProcess(name, log, directory.readyFileOf(name), builder.start());
    } catch (IOException e) {
      throw new UserFailure("cannot start " + name + ": " + e.getMessage(), e);
    }
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Describes whether the process is running, or how it exited. */
  public String state() {
    return process.isAlive() ? "running" : "exited with code " + process.exitValue();
  }

  /**
   * Waits until the process reports that it is ready.
   *
   * @return the addresses that it reported
   * @throws UserFailure if it exits first or takes too long
   */
  public Map<String, String> awaitReady(Duration limit) {
    boolean decided = Stopwatch.await(limit, () -> Files.exists(readyFile) || !process.isAlive());
    if (!Files.exists(readyFile)) {
      String what = decided ? state() : "not ready after " + limit.toSeconds() + " s";
      throw new UserFailure(name + " did not start: " + what);
    }
    try {
      return ReadyFile.read(readyFile);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the last lines of the output, without stack frames, which would displace their message.
   */
  public List<String> logTail(int lines) {
    try {
      return tail(log, lines);
    } catch (IOException e) {
      return List.of("(no output: " + e.getMessage() + ")");
    }
  }

  /** Like {@link #logTail}, for any file. */
  public static List<String> tail(Path log, int lines) throws IOException {
    List<String> all = Files.readAllLines(log, StandardCharsets.UTF_8).stream()
        .filter(line -> !line.startsWith("\tat "))
        .toList();
    return all.subList(Math.max(0, all.size() - lines), all.size());
  }

  /** Lets the process keep running after this one exits. */
  public void keep() {
    try (OutputStream input = process.getOutputStream()) {
      input.write((Supervision.KEEP + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UserFailure("cannot leave " + name + " running: " + state(), e);
    }
  }

  /**
   * Asks the process to stop. Uses its handle, because {@link Process#destroy()} would also close
   * its input.
   */
  public void askToStop() {
    process.toHandle().destroy();
  }

  /** Kills the process, like a crash, and waits until it has exited. */
  public void kill() {
    process.destroyForcibly();
    awaitStop();
  }

  /** Waits until the process has exited, and kills it if it takes too long. */
  public void awaitStop() {
    try {
      if (!process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
