package io.miso.node.membership;

import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.PeerFinder.Candidate;
import io.miso.node.recovery.RecoveryCore;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The dependencies of node discovery.
 *
 * @param before the peers' addresses when this node last ran
 */
public record OverlayScope(
    NodeId self,
    long incarnation,
    NodeSettings settings,
    PeerTransport transport,
    List<PeerFinder> finders,
    RandomGenerator random,
    FirstRound firstRound,

    KnownNodes before,
    FunctionDirectory directory,
    Mailbox<Consumer<RecoveryCore>> recovery,
    Mailbox<Consumer<PeersCore>> peers,
    Mailbox<DiscoveryCommand> functions,
    LimitCounts limits,
    NodeClock clock) {

  /** Subscribes to candidates found between polls. The listener runs on the finder's thread. */
  void listen(BiConsumer<PeerFinder, List<Candidate>> listener) {
    finders.forEach(finder -> finder.listen(found -> listener.accept(finder, found)));
  }

  /** Stops all finders. The stage completes when all have announced the departure. */
  CompletionStage<Void> leaveFinders() {
    return CompletableFuture.allOf(finders.stream()
        .map(finder -> finder.leave().toCompletableFuture())
        .toArray(CompletableFuture[]::new));
  }
}
