package io.miso.bench.collections;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import io.miso.sdk.Miso;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A daemon with a heap of 256 MB, which keeps its ports and its directory across restarts. */
final class Node implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  /** The time of a compiler thread that has ended could not be subtracted from the CPU time. */
  private static final String JAVA_OPTIONS = "-Xmx256m -XX:-UseDynamicNumberOfCompilerThreads ";

  private final String name;
  private final int grpcPort = Ports.free();
  private final int redisPort = Ports.free();
  private final int managementPort = Ports.free();
  private final Path directory = Daemon.directory().resolve("data");
  private final Map<String, String> variables = new HashMap<>();
  private @Nullable MeasuredProcess process;
  private double peakMegabytes;

  Node(String name) throws IOException {
    this.name = name;
    set("MISO_NODE_NAME", name);
    set("MISO_GRPC_PORT", Integer.toString(grpcPort));
    set("MISO_REDIS_PORT", Integer.toString(redisPort));
    set("MISO_MANAGEMENT_PORT", Integer.toString(managementPort));
    set("MISO_JAVA_OPTS", JAVA_OPTIONS + System.getenv().getOrDefault("MISO_JAVA_OPTS", ""));
    // The warm-up would add a constant to both sides of each ratio.
    set("MISO_WARM_UP", "off");
  }

  /** Sets an environment variable for all later starts. */
  void set(String variable, String value) {
    variables.put(variable, value);
  }

  /** Starts the daemon, after stopping it if it runs. */
  void start() throws IOException {
    stop();
    process = Daemon.start(new ProcessBuilder(Daemon.command()), directory, variables);
  }

  void stop() throws IOException {
    end(false);
  }

  void kill() throws IOException {
    end(true);
  }

  private void end(boolean isCrash) throws IOException {
    if (isStarted()) {
      peakMegabytes = peakMegabytes();
      try (MeasuredProcess ending = process()) {
        process = null;
        if (isCrash) {
          ending.kill();
        }
      }
    }
  }

  boolean isStarted() {
    return process != null;
  }

  /** Throws if the daemon has exited by itself. */
  void requireNoExit() {
    if (process != null && ProcessHandle.of(process.pid()).isEmpty()) {
      throw new IllegalStateException("node " + name + " has exited");
    }
  }

  MeasuredProcess process() {
    requireNoExit();
    return Objects.requireNonNull(process, "the node is stopped");
  }

  /** Returns the peak resident memory of all starts, in MiB. */
  double peakMegabytes() throws IOException {
    return Math.max(peakMegabytes, isStarted() ? process().mostResidentMegabytes() : 0);
  }

  String name() {
    return name;
  }

  String address() {
    return HOST + ":" + grpcPort;
  }

  int redisPort() {
    return redisPort;
  }

  Path directory() {
    return directory;
  }

  Miso connect(String function) {
    return Miso.builder()
        .environment(Map.of())
        .host(HOST)
        .port(grpcPort)
        .function(function)
        .connectTimeout(Duration.ofMinutes(1))
        .connect();
  }

  JsonObject consolePage() throws IOException {
    URI uri = URI.create("http://" + HOST + ":" + managementPort + "/console/data/node");
    try (Reader page = new InputStreamReader(uri.toURL().openStream(), StandardCharsets.UTF_8)) {
      return JsonParser.parseReader(page).getAsJsonObject();
    }
  }

  long diskBytes() {
    return bytesOf(directory.toFile());
  }

  /** Unlike {@code Files.walk}, tolerates files that are deleted meanwhile. */
  private static long bytesOf(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(Node::bytesOf).sum();
  }

  /** Kills the daemon and deletes its data. */
  void erase() throws IOException {
    kill();
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    erase();
  }
}
