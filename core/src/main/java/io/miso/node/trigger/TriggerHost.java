package io.miso.node.trigger;

import io.miso.node.engine.Engine;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Primaries;
import java.util.function.Consumer;

/** The services that triggers need from their node. The results refer to the node's present id. Callbacks run on any thread. */
public interface TriggerHost {
  Engine engine();

  FunctionView view();

  Primaries primaries();

  /** Returns true once the first round of peer discovery has ended. */
  boolean hasDiscoveredPeers();

  /** Returns true if a reachable node may have older data of a function that this node lacks. */
  boolean isCatchingUp(String function);

  /** Runs an action once this node's changes of a function are on its disk, and no reachable peer has any of them queued. */
  void flush(String function, Runnable action);

  /** Sends a peer everything that this node has of a function, and reports whether the peer has stored it. */
  void transfer(String function, NodeId peer, Consumer<Boolean> result);
}
