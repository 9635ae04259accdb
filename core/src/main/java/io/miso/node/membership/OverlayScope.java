package io.miso.node.membership;

import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.node.function.FunctionsCore;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.PeerFinder.Candidate;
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
 * What node discovery needs.
 *
 * @param before where others were when the node ran last
 */
public record OverlayScope(
    NodeId self,
    long incarnation,
    NodeSettings settings,
    PeerTransport transport,
    List<PeerFinder> finders,
    RandomGenerator random,
    FirstRound firstRound,
    Births births,
    KnownNodes before,
    Mailbox<Consumer<PeersCore>> peers,
    Mailbox<Consumer<FunctionsCore>> functions,
    LimitCounts limits,
    NodeClock clock) {

  /** The listener is told which finder found what between looks, by a thread of the finder. */
  void listen(BiConsumer<PeerFinder, List<Candidate>> listener) {
    finders.forEach(finder -> finder.listen(found -> listener.accept(finder, found)));
  }

  /** Has every finder say goodbye; completes when all goodbyes are out. */
  CompletionStage<Void> leaveFinders() {
    return CompletableFuture.allOf(finders.stream()
        .map(finder -> finder.leave().toCompletableFuture())
        .toArray(CompletableFuture[]::new));
  }
}
