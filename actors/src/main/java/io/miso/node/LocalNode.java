package io.miso.node;

import io.miso.node.function.OpenClients;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.NodeOperations;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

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

  /** Extends a caller's timeout as a slow start has extended the node's own waits. It is internal, and serves the SDK. */
  default Duration extendAfterSlowStart(Duration timeout) {
    return timeout;
  }

  /** Returns the registry in which an open client holds its function. It is internal, and serves the SDK. */
  default OpenClients clients() {
    return new OpenClients(forFunctions());
  }

  /**
   * Returns a stage that completes when this node has all data of a function that its reachable peers have, apart from the latest changes of a peer that has just restarted. The function needs an open client. The stage
   * fails if the node stops first.
   */
  default CompletionStage<Void> whenLoaded(String function) {
    // A listing waits for the function's data, though only for some seconds.
    return forFunctions().objectIds(function, "", "", 1).thenAccept(page -> {});
  }

  /** Returns the executor for the callbacks of watches, given the SDK's own. A simulated node tracks the callbacks. */
  default Executor watchExecutor(Executor threads) {
    return threads;
  }
}
