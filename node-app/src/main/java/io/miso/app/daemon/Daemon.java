package io.miso.app.daemon;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.settings.ServerSettings;
import com.typesafe.config.Config;
import io.miso.app.connection.UsualDirectory;
import io.miso.app.console.NodePage;
import io.miso.app.process.Exit;
import io.miso.app.process.Supervision;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.UserFailure;
import io.miso.node.MisoNode;
import io.miso.node.NodeStartException;
import io.miso.node.NodeTracing;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.settings.NodeSettings.Storage;
import io.miso.node.settings.SettingsFiles;
import io.miso.redis.RedisPort;
import io.miso.surroundings.Address;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in the foreground: from the environment to the ready line, until it is told to leave. */
public final class Daemon {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);
  private static final String LOG_QUEUE = "miso.log-queue";

  private Daemon() {}

  /**
   * Starts a node from the variables over the configuration, and says so in one log line once it is ready. It keeps its data on disk unless
   * it is told not to.
   *
   * @throws UserFailure where a variable, a setting or a port will not do
   */
  public static MisoNode start(Map<String, String> variables, @Nullable Supervision supervision) {
    NodeSettings settings = settings(variables, name -> UsualDirectory.of(name, variables));
    requireOwnAddress(settings.grpcHost());
    AtomicReference<String> management = new AtomicReference<>("");
    Metrics metrics = new Metrics(settings.security().isOpenTo(OpenTo.METRICS));
    NodePage page = new NodePage(settings);
    CompletableFuture<Void> withheld = new CompletableFuture<>();
    MisoNode node = startNode(
        settings,
        (system, connections) -> {
          management.set(Management.start(
              system, connections, settings.grpcHost(), settings.managementPort(), metrics, page));
          // Kubernetes stops the old node once the new one is ready, and some nodes do not hand
          // over before.
          NodeHealth.of(system.classicSystem()).readyAfter(withheld, () -> false, () -> true);
          Rehearsal.beforeTakingOver(settings.storage(), system);
        },
        () -> withheld.complete(null));
    Optional<RedisPort> redis = startRedis(node);
    tellWhereDataIs(settings.storage());
    NodeHealth.of(node.system().classicSystem())
        .readyAfter(node.firstRound(), node::isFull, node::leadsToANode);
    redis.ifPresent(metrics::include);
    metrics.areOf(node);
    page.shows(node);
    node.firstRound().thenRun(() -> {
      String grpc = new Address(node.host(), node.port()).toString();
      LOG.info(
          "{} is ready: gRPC {}{}{}, management http://{} (/alive, /ready, /console)",
          settings.nodeName(),
          grpc,
          settings.security().isOn() ? ", nodes at port " + node.peerPort() : "",
          redis.map(port -> ", Redis " + port.address()).orElse(""),
          management.get());
      if (supervision != null) {
        Map<String, String> addresses = new HashMap<>(Map.of(
            "grpc",
            grpc,
            "peers",
            new Address(node.host(), node.peerPort()).toString(),
            "management",
            management.get()));
        redis.ifPresent(port -> addresses.put("redis", port.address().toString()));
        supervision.ready(addresses);
      }
      traceIfAsked(node);
    });
    return node;
  }

  private static Optional<RedisPort> startRedis(MisoNode node) {
    try {
      return node.settings().redis().port().isEmpty()
          ? Optional.empty()
          : Optional.of(RedisPort.start(node));
    } catch (InvalidSettingsException e) {
      throw UserFailure.from(e);
    }
  }

  /** Where OpenTelemetry is in this JVM, by its agent or on the class path. Of its other parts than the interface, nothing comes with MISO. */
  private static void traceIfAsked(MisoNode node) {
    OpenTelemetry telemetry = GlobalOpenTelemetry.get();
    // A span that never ends is never told.
    Span first = telemetry.getTracer("io.miso.app").spanBuilder("start").startSpan();
    if (first.getSpanContext().isValid()) {
      var unused = new NodeTracing(node, telemetry);
      LOG.info("OpenTelemetry tracing of calls and batches is enabled");
    }
  }

  private static void tellWhereDataIs(Storage storage) {
    if (storage.mode() == Storage.Mode.NONE) {
      LOG.info("data is in memory only: a restart loses any data that no peer has");
    } else {
      String mode = storage.mode().name().toLowerCase(Locale.ROOT);
      LOG.info("data is kept in {}, storage mode {}", storage.directory(), mode);
    }
  }

  /**
   * Starts a node inside this process, without a management endpoint; it leaves with the process. Its states are in memory alone unless it is
   * told otherwise.
   */
  public static MisoNode startEmbedded(Map<String, String> variables) {
    return startNode(
        settings(variables, name -> Path.of("")), (system, connections) -> {}, () -> {});
  }

  private static NodeSettings settings(
      Map<String, String> variables, Function<String, Path> usualDirectory) {
    try {
      NodeEnvironment environment = NodeEnvironment.of(variables);
      Config configuration = environment.overrides().withFallback(SettingsFiles.load());
      NodeSettings settings = NodeSettings.from(configuration, usualDirectory);
      LogOutput.forNode(settings.logFormat(), settings.logLevel(), logQueue(configuration));
      String lost = Launcher.lostOptions(variables);
      if (!lost.isEmpty()) {
        LOG.warn(lost);
      }
      for (String name : environment.unknown()) {
        LOG.warn(
            "ignoring unknown variable {}; '{} help node' lists the valid ones",
            name,
            Launcher.command());
      }
      return settings;
    } catch (InvalidSettingsException e) {
      throw UserFailure.from(e);
    }
  }

  private static int logQueue(Config configuration) {
    int lines = configuration.getInt(LOG_QUEUE);
    if (lines < 1) {
      throw new InvalidSettingsException(LOG_QUEUE + " must be at least 1, not " + lines);
    }
    return lines;
  }

  private static MisoNode startNode(
      NodeSettings settings, BiConsumer<ActorSystem<?>, ServerSettings> early, Runnable withheld) {
    try {
      MisoNode node = MisoNode.start(settings, early, withheld);
      Exit.onExit(node::close);
      return node;
    } catch (NodeStartException | InvalidSettingsException e) {
      throw UserFailure.from(e);
    }
  }

  /** The address to bind, looked at first: whichever port is opened first would get the blame for it. */
  private static void requireOwnAddress(String host) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getByName(host), 0));
    } catch (IOException e) {
      throw new UserFailure(
          "MISO_GRPC_HOST '" + host
              + "' is not an address of this machine. Use one of its addresses, 127.0.0.1 or 0.0.0.0",
          e);
    }
  }
}
