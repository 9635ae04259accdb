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
import io.miso.node.settings.SettingsFiles;
import io.miso.node.settings.SettingsReview;
import io.miso.node.storage.Turns;
import io.miso.redis.RedisPort;
import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node in the foreground: reads the environment, starts the node and logs when it is ready.
 */
public final class Daemon {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);
  private static final String LOG_QUEUE = "miso.log-queue";
  private static final Optional<String> WARMING_UP =
      Optional.of("the node is warming up (MISO_WARM_UP)");

  private Daemon() {}

  /**
   * Starts a node, with the variables overriding the configuration, and logs one line once it is
   * ready. By default the node stores its data on disk.
   *
   * @throws UserFailure if a variable or setting is invalid, or a port is unavailable
   */
  public static MisoNode start(Map<String, String> variables, @Nullable Supervision supervision) {
    NodeSettings settings = settings(variables, name -> UsualDirectory.of(name, variables));
    requireOwnAddress(settings.grpcHost());
    AtomicReference<String> management = new AtomicReference<>("");
    Metrics metrics = new Metrics(settings.security().isOpenTo(OpenTo.METRICS));
    NodePage page = new NodePage(settings);
    CompletableFuture<Void> withheld = new CompletableFuture<>();
    boolean isRestart = isRestart(settings);
    Rehearsal rehearsal = new Rehearsal(settings);
    MisoNode node = startNode(
        settings,
        (system, connections) -> {
          NodeHealth.of(system.classicSystem())
              .setRestarting(isRestart && !settings.engine().warmsUpAtEveryStart());
          management.set(Management.start(
              system, connections, settings.grpcHost(), settings.managementPort(), metrics, page));
          // Kubernetes stops the old node once the new one is ready, and some nodes do not hand
          // over before that.
          var unused = withheld.thenRun(NodeHealth.of(system.classicSystem())::reportReady);
          rehearsal.beforeTakingOver();
        },
        () -> withheld.complete(null));
    HeapGrowth.follow(node);
    Optional<RedisPort> redis = startRedis(node);
    CompletableFuture<Void> warm = rehearsal.beside(node);
    NodeHealth.of(node.system().classicSystem())
        .follow(
            node::livenessFailure,
            () -> node.readinessFailure().or(() -> warm.isDone() ? Optional.empty() : WARMING_UP),
            node::isFull);
    node.firstRound()
        .thenRun(() -> NodeHealth.of(node.system().classicSystem()).setRestarting(false));
    redis.ifPresent(metrics::include);
    metrics.areOf(node);
    redis.ifPresent(page::include);
    page.shows(node);
    node.firstRound().runAfterBoth(warm, () -> {
      if (Exit.isLeaving()) {
        return;
      }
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
    });
    node.firstRound().thenRun(() -> traceIfAsked(node));
    return node;
  }

  private static boolean isRestart(NodeSettings settings) {
    if (settings.storage().takeOver().isZero()) {
      return false;
    }
    Turns turns = new Turns(settings.storage().directory(), HostName.own());
    try {
      return turns.wasLastOwner() && turns.isFree();
    } catch (IOException e) {
      return false; // the start reports the error
    }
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

  /**
   * Enables tracing if this JVM has OpenTelemetry, from its agent or on the class path. MISO ships
   * only the API.
   */
  private static void traceIfAsked(MisoNode node) {
    OpenTelemetry telemetry = GlobalOpenTelemetry.get();
    // A span that never ends is never exported.
    Span first = telemetry.getTracer("io.miso.app").spanBuilder("start").startSpan();
    if (first.getSpanContext().isValid()) {
      var unused = new NodeTracing(node, telemetry);
      LOG.info("OpenTelemetry tracing of calls and batches is enabled");
    }
  }

  /**
   * Starts a node in this process, without a management endpoint. It stops with the process, and by
   * default keeps its data only in memory.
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
      SettingsReview.warnings(environment, configuration).forEach(LOG::warn);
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
      node.removeShutdownHook();
      return node;
    } catch (NodeStartException | InvalidSettingsException e) {
      throw UserFailure.from(e);
    }
  }

  /**
   * Checks the bind address first. Otherwise the error would blame whichever port is opened first.
   */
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
