package io.miso.bench.against;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import io.miso.bench.session.SessionClient;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A commit that was built: its daemon, and functions that use its SDK.
 *
 * @param home the root of its checkout
 * @param scrapeEvery how often its daemon is asked for metrics; zero where it is not
 * @param proofs of its nodes and functions; null where nobody has to prove anything
 */
record Build(Path home, Duration scrapeEvery, @Nullable Proofs proofs) {
  private static final Pattern CONNECTED = Pattern.compile(SessionClient.READY);

  MeasuredProcess daemon() throws IOException {
    return daemon(0, Map.of());
  }

  /** Two that find each other, and send each change at once. */
  List<MeasuredProcess> pair() throws IOException {
    return pair(Map.of(), Map.of());
  }

  /** The same with variables for each. */
  List<MeasuredProcess> pair(Map<String, String> ofFirst, Map<String, String> ofSecond)
      throws IOException {
    int port = Ports.free();
    Map<String, String> first = new HashMap<>(ofFirst);
    first.put("MISO_MIDDLEWARE_REPLICATION_DELAY_MS", "0");
    MeasuredProcess seed = daemon(port, first);
    Map<String, String> second = new HashMap<>(ofSecond);
    second.put("MISO_MIDDLEWARE_REPLICATION_DELAY_MS", "0");
    second.put("MISO_SEEDS", "127.0.0.1:" + (proofs == null ? seed.port() : port));
    return List.of(seed, daemon(0, second));
  }

  /** The function, in this process. */
  Miso connected(MeasuredProcess daemon) {
    MisoBuilder builder = Miso.builder()
        .environment(Map.of())
        .host("127.0.0.1")
        .port(daemon.port())
        .function("bench");
    if (proofs != null) {
      builder.tokenFile(proofs.tokenFile());
    }
    return builder.connect();
  }

  /** That of the function; empty where it needs none. */
  String token() throws IOException {
    return proofs == null ? "" : proofs.token();
  }

  private MeasuredProcess daemon(int peerPort, Map<String, String> variables) throws IOException {
    List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
    ProcessBuilder command =
        new ProcessBuilder(MeasuredProcess.java(options, jars(), "io.miso.app.Main", "node"));
    command.environment().putAll(variables);
    if (proofs != null) {
      command.environment().putAll(proofs.ofNode(peerPort));
    }
    if (scrapeEvery.isZero()) {
      return Daemon.start(command);
    }
    int port = Ports.free();
    command.environment().put("MISO_MANAGEMENT_PORT", Integer.toString(port));
    MeasuredProcess daemon = Daemon.start(command);
    Thread scraper = new Thread(() -> scrape(port), "scraper");
    scraper.setDaemon(true);
    scraper.start();
    return daemon;
  }

  /** As Prometheus does, until the daemon is gone. */
  private void scrape(int port) {
    URI metrics = URI.create("http://127.0.0.1:" + port + "/metrics");
    try {
      while (true) {
        try (InputStream answer = metrics.toURL().openStream()) {
          answer.transferTo(OutputStream.nullOutputStream());
        }
        Thread.sleep(scrapeEvery.toMillis());
      }
    } catch (ConnectException gone) {
      // The round is over.
    } catch (IOException e) {
      System.err.println("cannot scrape the metrics of the daemon: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A function with a session, in a JVM without options. */
  MeasuredProcess function(MeasuredProcess daemon) throws IOException {
    return function(daemon, Map.of());
  }

  /** The same with variables. */
  MeasuredProcess function(MeasuredProcess daemon, Map<String, String> variables)
      throws IOException {
    return function("miso", daemon.port(), variables);
  }

  /** A function with a node in its own JVM, which has no options. */
  MeasuredProcess embedded() throws IOException {
    return function(
        "embedded",
        0,
        Map.of(
            "MISO_STORAGE_MODE",
            Daemon.storage(),
            "MISO_DATA_DIR",
            Daemon.directory().toString()));
  }

  /** See {@link MeteredNode}. */
  MeasuredProcess meteredNode() throws IOException {
    List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
    return MeasuredProcess.start(
        "node",
        new ProcessBuilder(
            MeasuredProcess.java(options, programAndJars(), MeteredNode.class.getName())),
        Pattern.compile(MeteredNode.LISTENING + "(\\d+)"));
  }

  private MeasuredProcess function(String kind, int port, Map<String, String> variables)
      throws IOException {
    ProcessBuilder command = new ProcessBuilder(MeasuredProcess.java(
        List.of(), programAndJars(), SessionClient.class.getName(), kind, Integer.toString(port)));
    Map<String, String> environment = command.environment();
    environment.putAll(variables);
    environment.put("MISO_FUNCTION_NAME", "bench");
    environment.put("MISO_GRPC_PORT", "0");
    environment.put("MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config");
    environment.put("MISO_LOG_LEVEL", "WARN");
    if (proofs != null) {
      environment.put("MISO_TOKEN_FILE", proofs.tokenFile().toString());
    }
    return MeasuredProcess.start(kind + " function", command, CONNECTED);
  }

  /** The program is that of this checkout for either build; it uses nothing but the API, which is the build's. */
  private String programAndJars() {
    return System.getProperty("java.class.path").split(File.pathSeparator, 2)[0]
        + File.pathSeparator
        + jars();
  }

  private String jars() {
    Path target = home.resolve("node-app").resolve("target");
    String[] names =
        target.toFile().list((folder, name) -> name.matches("miso-node-app-[^-]*\\.jar"));
    if (names == null || names.length != 1) {
      throw new IllegalStateException("expected exactly one miso-node-app jar in " + target);
    }
    return target.resolve(names[0]) + File.pathSeparator + target.resolve("lib") + "/*";
  }
}
