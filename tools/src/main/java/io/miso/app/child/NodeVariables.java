package io.miso.app.child;

import io.miso.app.process.RunDirectory;
import java.util.Map;
import java.util.TreeMap;

/** The environment of a run's node: free loopback ports, and no peers outside the run. */
public final class NodeVariables {
  private NodeVariables() {}

  /**
   * Returns the variables in a mutable map.
   *
   * @param directory the run's directory, after which the cluster is named
   * @param seed the address of a node of the run; empty for the first node
   */
  public static Map<String, String> of(RunDirectory directory, String name, String seed) {
    Map<String, String> variables = new TreeMap<>();
    variables.put("MISO_NODE_NAME", name);
    variables.put("MISO_GRPC_HOST", "127.0.0.1");
    variables.put("MISO_GRPC_PORT", "0");
    variables.put("MISO_MANAGEMENT_PORT", "0");
    variables.put("MISO_CLUSTER_NAME", directory.path().getFileName().toString());
    variables.put("MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config");
    variables.put("MISO_SEEDS", seed);
    variables.put("MISO_WARM_UP", "off");
    return variables;
  }
}
