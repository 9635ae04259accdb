package io.miso.sdk.embedded;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.LocalNode;
import io.miso.node.MisoNode;
import io.miso.node.operation.NodeOperations;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.miso.surroundings.HostName;
import io.miso.surroundings.Variables;
import java.util.Map;

/**
 * Opens a {@link Miso} over a node in this process, for long-lived functions on the JVM: the function is a node of its own and exchanges
 * state with other nodes, daemons or embedded ones. Calls take the way of a method call; everything else is as over a daemon.
 */
public final class EmbeddedMiso {

  private static final String FUNCTION = "MISO_FUNCTION_NAME";

  private EmbeddedMiso() {}

  /**
   * Starts a node as the environment says and opens the function of {@code MISO_FUNCTION_NAME}. The variables of a node apply, except
   * that a free port is taken where {@code MISO_GRPC_PORT} is not set. Blocks until the node listens. Closing what is returned stops
   * the node.
   *
   * @throws MisoException.InvalidRequest if {@code MISO_FUNCTION_NAME} is missing
   * @throws io.miso.node.settings.InvalidSettingsException if another variable cannot be used
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port is taken
   */
  public static Miso start() {
    Map<String, String> environment = System.getenv();
    return start(
        settings(environment, SettingsFiles.load()), Variables.text(environment, FUNCTION));
  }

  /**
   * As {@link #start()}, with a node inside an actor system, typed or classic, whose configuration may have a section {@code miso}. The system
   * goes on when what is returned is closed; when it is shut down, its node leaves by itself.
   */
  public static Miso start(ClassicActorSystemProvider host) {
    Map<String, String> environment = System.getenv();
    return start(
        settings(environment, host.classicSystem().settings().config()),
        host,
        Variables.text(environment, FUNCTION));
  }

  /**
   * Starts a node and opens a function on it. Blocks until the node listens. Closing what is returned stops the node.
   *
   * @param function name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or no well-formed text
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port is taken
   */
  public static Miso start(NodeSettings settings, String function) {
    requireFunction(function);
    MisoNode node = MisoNode.start(settings);
    return bound(node, function, defaultReplicaId(), node::close);
  }

  /** As {@link #start(NodeSettings, String)}, with a node inside an actor system; see {@link #start(ClassicActorSystemProvider)}. */
  public static Miso start(
      NodeSettings settings, ClassicActorSystemProvider host, String function) {
    requireFunction(function);
    MisoNode node = MisoNode.start(settings, host);
    return bound(node, function, defaultReplicaId(), node::close);
  }

  /**
   * Opens a function on a running node, named by {@code MISO_REPLICA_ID} or else by the host. Closing what is returned leaves the node
   * alone.
   *
   * @param function name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or no well-formed text
   */
  public static Miso of(MisoNode node, String function) {
    return of(node, function, defaultReplicaId());
  }

  /**
   * Opens a function on a running node. Closing what is returned leaves the node alone.
   *
   * @param function name of the function that owns the objects
   * @param replicaId names this instance of the function, for registrations
   * @throws MisoException.InvalidRequest if a name is empty or no well-formed text
   */
  public static Miso of(MisoNode node, String function, String replicaId) {
    requireFunction(function);
    return bound(node, function, Names.require("MISO_REPLICA_ID", replicaId), () -> {});
  }

  /**
   * Opens a function on a node in this process that is no running {@link MisoNode}, but one of a simulated cluster in a test, for example. The
   * instance is named after the node. Closing what is returned leaves the node alone.
   *
   * @param function name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or no well-formed text
   */
  public static Miso of(LocalNode node, String function) {
    requireFunction(function);
    NodeSettings settings = node.settings();
    return bound(
        node.forFunctions(), settings, node.host(), function, settings.nodeName(), () -> {});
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
    return bound(node.operations(), node.settings(), node.host(), function, replicaId, onClose);
  }

  private static Miso bound(
      NodeOperations operations,
      NodeSettings settings,
      String host,
      String function,
      String replicaId,
      Runnable onClose) {
    NodeBinding.Instance instance =
        new NodeBinding.Instance(function, replicaId, settings.nodeName(), host);
    return new BoundMiso(
        new NodeBinding(operations, instance, settings.limits().nameBytes(), onClose));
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
