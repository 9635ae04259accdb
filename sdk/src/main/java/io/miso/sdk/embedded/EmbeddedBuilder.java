package io.miso.sdk.embedded;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.miso.node.LocalNode;
import io.miso.node.MisoNode;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.node.settings.SettingsReview;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.RestoreMode;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.miso.surroundings.HostName;
import io.miso.surroundings.Variables;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node in this process, and opens a function on it. Each setting of the node comes from the first of these that has it: the {@code MISO_} variables of
 * a daemon, {@link #config}, system properties, {@code application.conf}, and the defaults. Unlike a daemon, the node by default picks a free port, and keeps its
 * data only in memory. Not thread-safe.
 */
public final class EmbeddedBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedMiso.class);
  private static final String FUNCTION = "MISO_FUNCTION_NAME";
  private static final String REPLICA = "MISO_REPLICA_ID";
  private static final String PORT = "miso.grpc.port";

  static final Config FREE_PORT = ConfigFactory.parseMap(Map.of(PORT, 0));

  private Map<String, String> environment = System.getenv();
  private Config config = ConfigFactory.empty();
  private @Nullable String function;
  private @Nullable String replicaId;
  private RestoreMode restoreMode = RestoreMode.NODE_DEFAULT;
  private @Nullable ClassicActorSystemProvider system;
  private boolean hasShutdownHook = true;

  EmbeddedBuilder() {}

  /** Sets the function that owns the objects. The default is {@code MISO_FUNCTION_NAME}. */
  public EmbeddedBuilder function(String name) {
    function = Objects.requireNonNull(name, "function");
    return this;
  }

  /** Sets the name of this instance in registrations. The default is {@code MISO_REPLICA_ID}, or else the host name. */
  public EmbeddedBuilder replicaId(String id) {
    replicaId = Objects.requireNonNull(id, "replicaId");
    return this;
  }

  /** Sets settings by their full keys, such as {@code miso.storage.directory}. They need no fallback. */
  public EmbeddedBuilder config(Config settings) {
    config = Objects.requireNonNull(settings, "config");
    return this;
  }

  /** Replaces the variables of this process, for example by none. */
  public EmbeddedBuilder environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
    return this;
  }

  /** Gives this client another mode than the node's {@code miso.restore.mode}. */
  public EmbeddedBuilder restoreMode(RestoreMode mode) {
    restoreMode = Objects.requireNonNull(mode, "restoreMode");
    return this;
  }

  /** Runs the node in a typed or classic actor system, whose configuration replaces {@code application.conf}. The node closes when that system shuts down. */
  public EmbeddedBuilder actorSystem(ClassicActorSystemProvider host) {
    system = Objects.requireNonNull(host, "actorSystem");
    return this;
  }

  /** Sets whether the node closes when the JVM shuts down, as on SIGTERM. Pass false if the application closes the client after its last request. */
  public EmbeddedBuilder shutdownHook(boolean isInstalled) {
    hasShutdownHook = isInstalled;
    return this;
  }

  /**
   * Starts the node, and blocks until it is listening.
   *
   * @throws io.miso.sdk.MisoException.InvalidRequest if the function has no valid name
   * @throws InvalidSettingsException if a variable or setting is invalid
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port is in use
   */
  public EmbeddedClient start() {
    Config configuration = configuration();
    EmbeddedClient client = launch(NodeSettings.from(configuration));
    SettingsReview.warnings(NodeEnvironment.of(environment), configuration).forEach(LOG::warn);
    return client;
  }

  /** Starts a node from complete settings, which no variable overrides. */
  EmbeddedClient start(NodeSettings settings) {
    EmbeddedClient client = launch(settings);
    List<String> ignored = NodeEnvironment.variables().stream()
        .filter(name -> !Variables.text(environment, name).isEmpty())
        .toList();
    if (!ignored.isEmpty()) {
      LOG.warn(
          "a node that starts from NodeSettings does not read {}; use EmbeddedMiso.builder().config(...) to apply variables",
          String.join(", ", ignored));
    }
    return client;
  }

  /** Opens the function on a node that the client does not own. */
  Miso open(LocalNode node) {
    return new BoundMiso(
        new NodeBinding(node, functionName(), instanceName(), restoreMode, () -> {}));
  }

  Config configuration() {
    Config files = system == null
        ? SettingsFiles.load()
        : system.classicSystem().settings().config();
    Config merged;
    try {
      merged = NodeEnvironment.of(environment)
          .overrides()
          .withFallback(config)
          .withFallback(files)
          .resolve();
    } catch (ConfigException e) {
      throw new InvalidSettingsException("settings: " + e.getMessage(), e);
    }
    boolean hasOwnPort =
        merged.hasPath(PORT) && !SettingsFiles.isDefault(merged.getValue(PORT).origin());
    return hasOwnPort ? merged : FREE_PORT.withFallback(merged);
  }

  private EmbeddedClient launch(NodeSettings settings) {
    String name = functionName();
    String instance = instanceName();
    MisoNode node = system == null ? MisoNode.start(settings) : MisoNode.start(settings, system);
    if (!hasShutdownHook) {
      node.removeShutdownHook();
    }
    try {
      return new NodeOwner(node, new NodeBinding(node, name, instance, restoreMode, node::close));
    } catch (RuntimeException | LinkageError e) {
      node.close();
      throw e;
    }
  }

  private String functionName() {
    String name = function == null ? Variables.text(environment, FUNCTION) : function;
    if (Variables.isDamaged(name)) {
      throw new MisoException.InvalidRequest(FUNCTION, Variables.damage(FUNCTION));
    }
    return Names.require(FUNCTION, name);
  }

  private String instanceName() {
    if (replicaId != null) {
      return Names.require(REPLICA, replicaId);
    }
    String id = Variables.text(environment, REPLICA);
    return id.isEmpty() ? HostName.own() : id;
  }
}
