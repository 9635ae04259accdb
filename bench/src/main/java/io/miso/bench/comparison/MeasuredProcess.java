package io.miso.bench.comparison;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A server or a client in a process of its own, which ends with this JVM. It says in a line when it is ready, and may do what it is told by
 * lines.
 */
public final class MeasuredProcess implements AutoCloseable {
  private static final long STOP_TIMEOUT_SECONDS = 15;

  private final String name;
  private final Process process;
  private final BufferedReader output;
  private final Writer input;
  private final Runnable ending;
  private final Thread hook;
  private volatile boolean isExitExpected;

  private MeasuredProcess(
      String name, Process process, BufferedReader output, Runnable ending, Thread hook) {
    this.name = name;
    this.process = process;
    this.output = output;
    this.input = process.outputWriter(StandardCharsets.UTF_8);
    this.ending = ending;
    this.hook = hook;
  }

  /** The command for a class on the JDK and class path of this JVM. */
  public static List<String> java(List<String> jvmArguments, Class<?> main, String... arguments) {
    return java(jvmArguments, System.getProperty("java.class.path"), main.getName(), arguments);
  }

  /** The command for a class on the JDK of this JVM, with a class path of its own. */
  public static List<String> java(
      List<String> jvmArguments, String classPath, String main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmArguments);
    command.addAll(List.of("-cp", classPath, main));
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Blocks until the process is ready.
   *
   * @param ready finds the line that says so
   */
  public static MeasuredProcess start(String name, ProcessBuilder command, Pattern ready)
      throws IOException {
    Process process = command.redirectError(Redirect.INHERIT).start();
    Runnable ending = () -> end(process);
    Thread hook = new Thread(ending);
    Runtime.getRuntime().addShutdownHook(hook);
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    StringBuilder before = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (ready.matcher(line).find()) {
        return new MeasuredProcess(name, process, output, ending, hook);
      }
      before.append(line).append('\n');
    }
    throw new IOException("'" + name + "' did not start. Its output:\n" + before);
  }

  /** Runs a command to its end, and answers what it printed. */
  public static String output(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IOException(command.get(0) + " failed:\n" + output);
      }
      return output;
    } finally {
      process.destroy();
    }
  }

  public String name() {
    return name;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns whether it has exited without a call of {@link #kill} or {@link #close}. */
  public boolean hasCrashed() {
    return !process.isAlive() && !isExitExpected;
  }

  /** Sends a signal, such as {@code STOP}. */
  public void signal(String signal) throws IOException, InterruptedException {
    output(List.of("sh", "-c", "kill -" + signal + " " + pid()));
  }

  /** Tells it what to do and waits for the line that it answers with. */
  public String ask(String line) throws IOException {
    send(line);
    return responseTo(line);
  }

  /** Sends a line without waiting. {@link #responseTo} must follow. */
  public void send(String line) throws IOException {
    input.write(line + "\n");
    input.flush();
  }

  /** Waits for the response to a line that was sent. */
  public String responseTo(String line) throws IOException {
    String answer = output.readLine();
    if (answer == null) {
      throw new IOException("'" + name + "' exited before it responded to '" + line + "'");
    }
    return answer;
  }

  /** From now on it is not asked any more: what it says goes there. */
  public MeasuredProcess telling(Consumer<String> listener) {
    Thread rest = new Thread(() -> {
      try {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
          listener.accept(line);
        }
      } catch (IOException e) {
        // It was ended while it spoke.
      }
    });
    rest.setDaemon(true);
    rest.start();
    return this;
  }

  /** User and system time of the process so far, on Linux in steps of 10 ms. */
  public Duration cpu() {
    return process
        .info()
        .totalCpuDuration()
        .orElseThrow(() -> new IllegalStateException(
            "'" + name + "' has exited, or this system does not report CPU times"));
  }

  /** The most that it had of the machine's memory so far, in MiB, as {@code -Xmx} counts. Linux only. */
  public double mostResidentMegabytes() throws IOException {
    return mostResidentMegabytes(process.toHandle());
  }

  /** The same of any process. */
  public static double mostResidentMegabytes(ProcessHandle process) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0)
        .findFirst()
        .orElseThrow();
  }

  /** Ends it with SIGKILL, and waits until it is gone. */
  public void kill() {
    isExitExpected = true;
    process.destroyForcibly().onExit().join();
  }

  /** Ends it before this JVM does. */
  @Override
  public void close() {
    isExitExpected = true;
    Runtime.getRuntime().removeShutdownHook(hook);
    ending.run();
  }

  private static void end(Process process) {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
    try {
      if (process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly().onExit().join();
  }
}
