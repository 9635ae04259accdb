package io.miso.node;

import io.miso.node.identity.NodeClock;
import io.miso.node.operation.NodeOperations;
import io.miso.node.settings.NodeSettings;

/** An in-process node that functions can use, such as a node of a simulated cluster. */
public interface LocalNode {

  /** Returns the operations that the node offers to functions. */
  NodeOperations forFunctions();

  NodeSettings settings();

  /** Returns the host at which peers reach the node. */
  String host();

  /** Returns the node's Unix time in milliseconds, which is virtual in a simulated cluster. */
  default long nowMs() {
    return NodeClock.system().millis();
  }
}
