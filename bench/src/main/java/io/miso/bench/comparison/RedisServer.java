package io.miso.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A Redis, Valkey or Kvrocks server with a temporary directory and without snapshots. */
public final class RedisServer implements AutoCloseable {
  public static final String KVROCKS = "kvrocks";

  private static final Pattern READY = Pattern.compile("Ready to accept connections");

  private final MeasuredProcess process;
  private final int port;

  private RedisServer(MeasuredProcess process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts the program on the loopback interface with additional options, and blocks until it accepts connections. */
  public static RedisServer start(String program, List<String> options) throws IOException {
    return start(program, options, List.of("--bind", "127.0.0.1"), ProcessBuilder::new);
  }

  /** Like {@link #start(String, List)}, on all addresses of a machine. */
  public static RedisServer startOn(Machine machine, String program, List<String> options)
      throws IOException {
    return start(
        program, options, List.of("--bind", "0.0.0.0", "--protected-mode", "no"), machine::run);
  }

  private static RedisServer start(
      String program,
      List<String> options,
      List<String> binding,
      Function<List<String>, ProcessBuilder> launcher)
      throws IOException {
    // To Redis, port 0 means "do not listen".
    int port = Ports.free();
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(binding);
    command.addAll(
        program.equals(KVROCKS) ? List.of("--log-dir", "stdout") : List.of("--save", ""));
    command.addAll(List.of("--port", Integer.toString(port)));
    command.addAll(List.of("--dir", Directories.create().toString()));
    command.addAll(options);
    return new RedisServer(
        MeasuredProcess.start(program, launcher.apply(command), READY).telling(line -> {}), port);
  }

  /** Returns the name of the product that a program belongs to. */
  public static String product(String program) {
    return switch (program) {
      case KVROCKS -> "Kvrocks";
      case "valkey-server" -> "Valkey";
      default -> "Redis";
    };
  }

  public static String version(String program) throws IOException, InterruptedException {
    return MeasuredProcess.output(List.of(program, "--version")).strip();
  }

  public MeasuredProcess process() {
    return process;
  }

  public int port() {
    return port;
  }

  /** Returns the CPU time that the server has used so far. */
  public Duration cpu() {
    return process.cpu();
  }

  @Override
  public void close() {
    process.close();
  }
}
