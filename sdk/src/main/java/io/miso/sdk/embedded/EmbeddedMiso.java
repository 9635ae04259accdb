package io.miso.sdk.embedded;

import akka.actor.ClassicActorSystemProvider;
import io.miso.node.LocalNode;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.RestoreMode;

/**
 * Opens a {@link Miso} on a node that is embedded in this process, for long-running JVM functions.
 * The embedded node replicates with other nodes, whether daemons or embedded. Operations are direct
 * method calls and otherwise behave as they do with a daemon.
 */
public final class EmbeddedMiso {

  private EmbeddedMiso() {}

  /** Returns a builder that starts a node from variables, a {@code Config} or both. The {@code start} methods are short forms of it. */
  public static EmbeddedBuilder builder() {
    return new EmbeddedBuilder();
  }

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
    return builder().config(EmbeddedBuilder.FREE_PORT).start();
  }

  /**
   * Like {@link #start()}, but runs the node in an existing typed or classic actor system, whose
   * configuration can have a {@code miso} section. Closing the result leaves the system running.
   * Shutting down the system also shuts down the node cleanly.
   */
  public static Miso start(ClassicActorSystemProvider host) {
    return builder().config(EmbeddedBuilder.FREE_PORT).actorSystem(host).start();
  }

  /**
   * Starts a node from complete settings, which no variable overrides, and opens a function on it. Blocks until the node is listening. Closing the
   * result stops the node.
   *
   * @param function the name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   * @throws io.miso.node.NodeStartException if the node cannot start, for example because its port
   *     is in use
   */
  public static Miso start(NodeSettings settings, String function) {
    return builder().function(function).start(settings);
  }

  /**
   * Like {@link #start(NodeSettings, String)}, but runs the node in an existing actor system; see
   * {@link #start(ClassicActorSystemProvider)}.
   */
  public static Miso start(
      NodeSettings settings, ClassicActorSystemProvider host, String function) {
    return builder().function(function).actorSystem(host).start(settings);
  }

  /**
   * Opens a function on a running node. The instance is named by {@code MISO_REPLICA_ID}, or by the
   * host name if that is unset. Closing the result does not stop the node.
   *
   * @param function the name of the function that owns the objects
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   */
  public static Miso of(MisoNode node, String function) {
    return builder().function(function).open(node);
  }

  /**
   * Opens a function on a running node. Closing the result does not stop the node.
   *
   * @param function the name of the function that owns the objects
   * @param replicaId the name of this function instance in registrations
   * @throws MisoException.InvalidRequest if a name is empty or is not well-formed Unicode
   */
  public static Miso of(MisoNode node, String function, String replicaId) {
    return builder().function(function).replicaId(replicaId).open(node);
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
    return of(node, function, RestoreMode.NODE_DEFAULT);
  }

  /** Like {@link #of(MisoNode, String)}, with another mode than the node's {@code miso.restore.mode}. */
  public static Miso of(MisoNode node, String function, RestoreMode mode) {
    return builder().function(function).restoreMode(mode).open(node);
  }

  /** Like {@link #of(LocalNode, String)}, with another mode than the node's {@code miso.restore.mode}. */
  public static Miso of(LocalNode node, String function, RestoreMode mode) {
    return builder()
        .function(function)
        .replicaId(node.settings().nodeName())
        .restoreMode(mode)
        .open(node);
  }
}
