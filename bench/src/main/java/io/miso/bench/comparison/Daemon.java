package io.miso.bench.comparison;

import io.miso.sdk.Miso;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A daemon as users start it, without peers. It keeps nothing on disk unless the variable {@code MISO_STORAGE_MODE} of this process says so. */
public final class Daemon {
  private static final Pattern READY = Pattern.compile("is ready: gRPC \\S+:(\\d+)");
  private static final String STORAGE = "MISO_STORAGE_MODE";

  private Daemon() {}

  /**
   * Blocks until it listens.
   *
   * @param launcher {@code ./miso}, which builds first where it has to
   */
  public static MeasuredProcess start(Path launcher) throws IOException {
    System.out.println("storage mode of the daemon: " + storage());
    return start(new ProcessBuilder(launcher.toString(), "node"));
  }

  /** Blocks until what this command starts listens. */
  public static MeasuredProcess start(ProcessBuilder command) throws IOException {
    return start(command, directory(), Map.of(STORAGE, storage()));
  }

  /** One with the settings that users have, its disk among them, but for these variables; it finds only the peers that they name. */
  public static MeasuredProcess start(
      ProcessBuilder command, Path data, Map<String, String> variables) throws IOException {
    Map<String, String> environment = command.environment();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("MISO_GRPC_PORT", "0");
    environment.putIfAbsent("MISO_MANAGEMENT_PORT", "0");
    // Releases differ in their default, and a comparison needs the same for each.
    environment.putIfAbsent("MISO_WARM_UP", "30s");
    environment.put("MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config");
    environment.put("MISO_DATA_DIR", data.toString());
    environment.putAll(variables);
    return MeasuredProcess.start("daemon", command, READY).telling(System.err::println);
  }

  /** The command for one of this checkout. */
  public static List<String> command() {
    return Checkout.workingTree().nodeCommand();
  }

  /** An empty directory, which {@code bench/prepare} removes at the end. */
  public static Path directory() throws IOException {
    return Files.createTempDirectory(Path.of(System.getenv("BENCH_WORK")), "data");
  }

  /** The function of all experiments, in this process. */
  public static Miso connect(String host, int port) {
    return Miso.builder()
        .environment(Map.of())
        .host(host)
        .port(port)
        .function("bench")
        .connect();
  }

  public static String storage() {
    return System.getenv().getOrDefault(STORAGE, "none");
  }
}
