package io.miso.app.conformance;

import io.miso.app.child.ChildProcess;
import io.miso.app.terminal.UserFailure;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A driver in its own process. It reads one command per
 * line and responds to each with a line. Its standard error goes to its log.
 */
final class DriverProcess implements Driver, AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private static final int LOG_LINES = 20;

  /** Stands for the end of the process in the queue of its lines. */
  private static final String END = "";

  private final String name;
  private final Consumer<String> transcript;
  private final Path log;
  private final Process process;
  private final Writer commands;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final Notifications notifications = new Notifications();
  private long number;

  private DriverProcess(String name, Consumer<String> transcript, Path log, Process process) {
    this.name = name;
    this.transcript = transcript;
    this.log = log;
    this.process = process;
    this.commands = new BufferedWriter(
        new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
    Thread reader = new Thread(this::read, "driver " + name);
    reader.setDaemon(true);
    reader.start();
  }

  /** Starts a driver, without waiting for its first line. */
  static DriverProcess start(
      String name,
      List<String> command,
      Map<String, String> variables,
      Path log,
      Consumer<String> transcript) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("MISO_"));
    builder.environment().putAll(variables);
    try {
      return new DriverProcess(name, transcript, log, builder.start());
    } catch (IOException e) {
      throw new UserFailure("cannot start the driver: " + e.getMessage(), e);
    }
  }

  /**
   * Waits for the first line.
   *
   * @throws UserFailure if none arrives, in which case the driver is unusable
   */
  Greeting greeting() {
    try {
      return greeting(next(START_LIMIT));
    } catch (DriverFault e) {
      throw UserFailure.from(e);
    }
  }

  private Greeting greeting(Map<String, @Nullable Object> line) {
    if (!(line.get("driver") instanceof String driver)
        || !(line.get("supports") instanceof List<?> supports)) {
      throw new DriverFault(name + ": the first line must contain 'driver' and 'supports'");
    }
    Set<String> all = new TreeSet<>();
    supports.forEach(each -> all.add(String.valueOf(each)));
    return new Greeting(driver, all, (String) line.get("node"));
  }

  @Override
  public void tell(Map<String, Object> command) {
    number++;
    Map<String, Object> numbered = new TreeMap<>(command);
    numbered.put("id", number);
    String line = Protocol.write(numbered);
    transcript.accept(name + " < " + line);
    try {
      commands.write(line + "\n");
      commands.flush();
    } catch (IOException e) {
      throw new DriverFault(name + " closed its standard input", e);
    }
  }

  @Override
  public Answer answer() {
    Map<String, @Nullable Object> line = next(ANSWER_LIMIT);
    while (!line.containsKey("id")) {
      notifications.add(line);
      line = next(ANSWER_LIMIT);
    }
    if (!(line.get("id") instanceof Number answered) || answered.longValue() != number) {
      throw new DriverFault(name + " responded with id " + line.get("id") + "; expected " + number);
    }
    if (line.get("error") instanceof Map<?, ?> error) {
      return new Answer(null, error);
    }
    if (line.get("error") != null) {
      throw new DriverFault(
          name + " sent an 'error' that is not a JSON object: " + line.get("error"));
    }
    if (line.containsKey("answer")) {
      return new Answer(line.get("answer"), null);
    }
    throw new DriverFault(name + " sent neither 'answer' nor 'error'");
  }

  @Override
  public @Nullable Map<String, @Nullable Object> told(long watch) {
    while (!lines.isEmpty()) {
      Map<String, @Nullable Object> line = next(ANSWER_LIMIT);
      if (line.containsKey("id")) {
        throw new DriverFault(
            name + " sent a response with id " + line.get("id") + " while no command was pending");
      }
      notifications.add(line);
    }
    return notifications.latest(watch);
  }

  private Map<String, @Nullable Object> next(Duration limit) {
    try {
      String line = lines.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (line == null) {
        throw new DriverFault(name + " wrote no output for " + limit.toSeconds() + " s");
      }
      if (line.equals(END)) {
        throw new DriverFault(name + " exited with code " + process.waitFor() + lastWords());
      }
      transcript.accept(name + " > " + line);
      return Protocol.read(line);
    } catch (IllegalArgumentException e) {
      throw new DriverFault(name + " wrote a line to standard output that is " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DriverFault(name + ": interrupted", e);
    }
  }

  private String lastWords() {
    try {
      List<String> last = ChildProcess.tail(log, LOG_LINES);
      return last.isEmpty()
          ? " and wrote nothing to standard error"
          : ": " + String.join("\n", last);
    } catch (IOException e) {
      return ", and its log cannot be read: " + e.getMessage();
    }
  }

  private void read() {
    try (BufferedReader reader = new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (!line.isBlank()) {
          lines.add(line);
        }
      }
    } catch (IOException e) {
      transcript.accept(name + " was stopped: " + e.getMessage());
    } finally {
      lines.add(END);
    }
  }

  /** Kills the driver, like a crash. */
  void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /** Closes the driver's standard input, which must make it exit, and kills it if it does not. */
  @Override
  public void close() {
    List<ProcessHandle> others = process.descendants().toList(); // of a shell, or of npm
    try {
      process.getOutputStream().close();
      process.waitFor(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (IOException e) {
      transcript.accept(name + " exited before it was asked to stop: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
    others.forEach(ProcessHandle::destroyForcibly);
  }
}
