package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The peers of one node without actors, and what is looked at from outside. */
public final class SimulatedPeers {
  private final PeerScope scope;
  private final PeerTable table;
  private final SimulatedRunner.Later later;
  private final Mailbox<Consumer<PeersCore>> peers;

  /** @param beside runs what else there is of the node */
  public SimulatedPeers(
      PeerScope scope, PeerTable table, SimulatedRunner<?> beside, SimulatedRunner.Later later) {
    this.scope = scope;
    this.table = table;
    this.later = later;
    this.peers = beside.beside(
        PeersCore.of(scope, table, new PeersCore.Listeners(peer -> {}, nodes -> {}, peer -> {})));
  }

  /** The way that the rest of a node has to them. */
  public Mailbox<Consumer<PeersCore>> way() {
    return peers;
  }

  /** A stream passed the handshake. */
  public void attach(PeerIdentity identity, StreamLink link) {
    peers.tell(all -> all.attach(identity, link, () -> {}));
  }

  /** The peer is gone for good. */
  public void forget(NodeId id) {
    peers.tell(all -> all.remove(id));
  }

  /** Returns null if the node is not a known peer. */
  public @Nullable FetchTarget fetchTarget(NodeId id) {
    return table.fetchTarget(id);
  }

  /** Whether a peer is waited for when it is asked. */
  public boolean isReachable(NodeId id) {
    Mailbox<PeerCore.Command> peer = table.get(id);
    CompletableFuture<PeerStatus> status = new CompletableFuture<>();
    if (peer != null) {
      peer.tell(new PeerCore.GetStatus(status));
    }
    return status.isDone() && status.join().getReachability() == Reachability.REACHABLE;
  }

  /**
   * Has every interested peer told what this node holds of the object now, and waits for it as long as a sync does.
   *
   * @param over told of each whether it has it
   */
  public void sync(ObjectKey object, BiConsumer<NodeId, Boolean> over) {
    for (NodeId id : scope.directory().view().interestedPeers(object.function())) {
      Mailbox<PeerCore.Command> peer = table.get(id);
      if (peer == null) {
        over.accept(id, false);
      } else {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        table.log.afterJoins(() -> peer.tell(new PeerCore.Sync(
            Covered.all(object), answer -> over.accept(id, answer.acknowledged()), cancelled)));
        later.after(
            scope.settings().defaultSyncTimeout().toMillis(), () -> cancelled.complete(null));
      }
    }
  }

  /** What this node keeps for a peer beyond the bounds of the settings; empty as long as all is well. */
  public Optional<String> beyond(NodeSettings bounds) {
    return first(peer -> PeerBounds.beyond(bounds, peer.peer()));
  }

  /** Describes what is still queued for a peer; empty if that is nothing. */
  public Optional<String> leftOver() {
    return first(peer -> PeerBounds.leftOver(peer.peer()));
  }

  /** Returns a figure of the outboxes, summed over the peers. */
  public long sumOfLoads(ToLongFunction<Outbox.Load> figure) {
    long[] sum = {0};
    table
        .all()
        .values()
        .forEach(
            each -> each.tell(peer -> sum[0] += figure.applyAsLong(peer.peer().load())));
    return sum[0];
  }

  private Optional<String> first(Function<PeerCore, Optional<String>> look) {
    List<String> found = new ArrayList<>();
    PeerCore.Command check = peer -> {
      Optional<String> fault = look.apply(peer);
      if (fault.isPresent()) {
        found.add(peer.peer().identity() + ": " + fault.get());
      }
    };
    for (Mailbox<PeerCore.Command> each : table.all().values()) {
      each.tell(check);
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
  }
}
