package io.miso.sdk.embedded;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.LocalNode;
import io.miso.node.MisoNode;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.NodeOperations;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.RestoreMode;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.miso.surroundings.HostName;
import io.miso.surroundings.Variables;
import java.util.Map;

/**
 * Opens a {@link Miso} on a node that is embedded in this process, for long-running JVM functions.
 * The embedded node replicates with other nodes, whether daemons or embedded. Operations are direct
 * method calls and otherwise behave as they do with a daemon.
 */
public final class EmbeddedMiso {

  private static final String FUNCTION = "MISO_FUNCTION_NAME";

  private EmbeddedMiso() {}

  /**
   * Starts a node configured by the environment and opens the function named by
   * {@code MISO_FUNCTION_NAME}. The node reads the same variables as a daemon, but picks a free
   * port if {@code MISO_GRPC_PORT} is unset. Blocks until the node is listening. Closing the result
   * stops the node.
   *
   * @throws MisoException.InvalidRequest if {@code MISO_FUNCTION_NAME} is missing
   * @throws io.miso.node.settings.InvalidSettingsException if another variable is invalid
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port
   *     is in use
   */
  public static Miso start() {
    Map<String, String> environment = System.getenv();
    return start(
        settings(environment, SettingsFiles.load()), Variables.text(environment, FUNCTION));
  }

  /**
   * Like {@link #start()}, but runs the node in an existing typed or classic actor system, whose
   * configuration can have a {@code miso} section. Closing the result leaves the system running.
   * Shutting down the system also shuts down the node cleanly.
   */
  public static Miso start(ClassicActorSystemProvider host) {
    Map<String, String> environment = System.getenv();
    return start(
        settings(environment, host.classicSystem().settings().config()),
        host,
        Variables.text(environment, FUNCTION));
  }

  /**
   * Starts a node and opens a function on it. Blocks until the node is listening. Closing the
   * result stops the node.
   *
   * @param function the name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port
   *     is in use
   */
  public static Miso start(NodeSettings settings, String function) {
    requireFunction(function);
    MisoNode node = MisoNode.start(settings);
    return bound(node, function, defaultReplicaId(), node::close);
  }

  /**
   * Like {@link #start(NodeSettings, String)}, but runs the node in an existing actor system; see
   * {@link #start(ClassicActorSystemProvider)}.
   */
  public static Miso start(
      NodeSettings settings, ClassicActorSystemProvider host, String function) {
    requireFunction(function);
    MisoNode node = MisoNode.start(settings, host);
    return bound(node, function, defaultReplicaId(), node::close);
  }

  /**
   * Opens a function on a running node. The instance is named by {@code MISO_REPLICA_ID}, or by the
   * host name if that is unset. Closing the result does not stop the node.
   *
   * @param function the name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   */
  public static Miso of(MisoNode node, String function) {
    return of(node, function, defaultReplicaId());
  }

  /**
   * Opens a function on a running node. Closing the result does not stop the node.
   *
   * @param function the name of the function that owns the objects
   * @param replicaId the name of this function instance in registrations
   * @throws MisoException.InvalidRequest if a name is empty or is not well-formed Unicode
   */
  public static Miso of(MisoNode node, String function, String replicaId) {
    requireFunction(function);
    return bound(node, function, Names.require("MISO_REPLICA_ID", replicaId), () -> {});
  }

  /**
   * Opens a function on an in-process node other than a {@link MisoNode}, such as a node of a
   * simulated cluster. The instance is named after the node. Closing the result does not stop the
   * node.
   *
   * @param function the name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   */
  public static Miso of(LocalNode node, String function) {
    requireFunction(function);
    NodeSettings settings = node.settings();
    return bound(
        node.forFunctions(),
        node::nowMs,
        settings,
        node.host(),
        function,
        settings.nodeName(),
        () -> {});
  }

  /** Like {@link #of(MisoNode, String)}, with another mode than the node's {@code miso.restore.mode}. */
  public static Miso of(MisoNode node, String function, RestoreMode mode) {
    requireFunction(function);
    return bound(
        in(mode, node.operations()),
        NodeClock.system(),
        node.settings(),
        node.host(),
        function,
        defaultReplicaId(),
        () -> {});
  }

  /** Like {@link #of(LocalNode, String)}, with another mode than the node's {@code miso.restore.mode}. */
  public static Miso of(LocalNode node, String function, RestoreMode mode) {
    requireFunction(function);
    NodeSettings settings = node.settings();
    return bound(
        in(mode, node.forFunctions()),
        node::nowMs,
        settings,
        node.host(),
        function,
        settings.nodeName(),
        () -> {});
  }

  private static NodeOperations in(RestoreMode mode, NodeOperations node) {
    NodeOperations operations = node.forClient(new Object());
    return mode == RestoreMode.NODE_DEFAULT
        ? operations
        : operations.withRestoreMode(io.miso.node.operation.RestoreMode.valueOf(mode.name()));
  }

  /** A node's settings, with a free port unless the environment names one. */
  static NodeSettings settings(Map<String, String> environment, Config configuration) {
    Config freePort = ConfigFactory.parseMap(Map.of("miso.grpc.port", 0));
    return NodeSettings.from(NodeEnvironment.of(environment)
        .overrides()
        .withFallback(freePort)
        .withFallback(configuration));
  }

  private static Miso bound(MisoNode node, String function, String replicaId, Runnable onClose) {
    return bound(
        node.operations(),
        NodeClock.system(),
        node.settings(),
        node.host(),
        function,
        replicaId,
        onClose);
  }

  private static Miso bound(
      NodeOperations operations,
      NodeClock clock,
      NodeSettings settings,
      String host,
      String function,
      String replicaId,
      Runnable onClose) {
    NodeBinding.Instance instance =
        new NodeBinding.Instance(function, replicaId, settings.nodeName(), host);
    return new BoundMiso(
        new NodeBinding(operations, clock, instance, settings.limits().nameBytes(), onClose));
  }

  private static void requireFunction(String function) {
    if (Variables.isDamaged(function)) {
      throw new MisoException.InvalidRequest(FUNCTION, Variables.damage(FUNCTION));
    }
    Names.require(FUNCTION, function);
  }

  private static String defaultReplicaId() {
    String id = Variables.text(System.getenv(), "MISO_REPLICA_ID");
    return id.isEmpty() ? HostName.own() : id;
  }
}
