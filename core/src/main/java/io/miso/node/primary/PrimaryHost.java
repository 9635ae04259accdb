package io.miso.node.primary;

import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** What a {@link PrimaryCore} needs from its node. Every callback runs in a later message of the core's actor. */
public interface PrimaryHost {

  /** The result of {@link #deliver}. */
  enum Delivery {
    COMPLETE,
    /** The peer's heap is full, or either node cannot write to its disk. */
    IMPOSSIBLE,
    /** The peer is unreachable, or has not announced the function yet. */
    FAILED
  }

  NodeSettings settings();

  FunctionView view();

  /** Returns the time of a monotonic clock. */
  long nowMs();

  /** Returns the Unix time, or 0 if the host has no such clock. */
  default long unixMs() {
    return 0;
  }

  /** Returns true once the first round of peer discovery has ended. */
  boolean hasDiscoveredPeers();

  /** Returns why this node cannot accept any writes. */
  Optional<String> writeFault();

  /** Returns why this node cannot accept a function's writes. */
  default Optional<String> writeFault(String function) {
    return writeFault();
  }

  /** Renews a function's lease, so that peers send this node its data. */
  void replicate(String function);

  /** Runs an action once the assignments are on disk. */
  void whenStored(Runnable action);

  /** Ends the function's writes that have begun, and waits until a peer has everything that this node has of it. */
  void deliver(String function, NodeId peer, Consumer<Delivery> result);

  /** Runs a task in the core's actor. Thread-safe. */
  void execute(Runnable task);

  /** Runs a task after a delay, in place of the previous one. */
  void schedule(Duration delay, Runnable task);
}
