package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A discovery method. All methods lead to the same handshake. Implementations are thread-safe. */
public interface PeerFinder {

  /**
   * A possible peer.
   *
   * @param id the node's id, if the discovery method provides it
   * @param addresses the node's addresses, of which one has to work
   */
  record Candidate(Optional<NodeId> id, List<Seed> addresses) {}

  /** Returns the name used in log messages. */
  String name();

  /** Returns true if the addresses are configured, so an unreachable one should be logged. */
  boolean configured();

  /** Polls once. The first poll determines whether any node is there yet. */
  CompletionStage<List<Candidate>> look();

  /** Subscribes to candidates found between polls. The listener runs on the finder's thread. */
  default void listen(Consumer<List<Candidate>> listener) {}

  /**
   * Announces this node's departure, if the method supports that, and stops. The stage completes
   * once the announcement is sent, and never fails.
   */
  default CompletionStage<Void> leave() {
    return CompletableFuture.completedFuture(null);
  }
}
