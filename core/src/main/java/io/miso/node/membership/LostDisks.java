package io.miso.node.membership;

import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.NodeAddress;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Recognizes a peer that lost its disk while this node was down. {@link Presence} does that for the peers that this process has met. */
final class LostDisks {
  private final KnownNodes before;

  /** The stored peers that this process has not met. */
  private final Set<NodeId> unmet = new HashSet<>();

  /** @param before the peers when this node last ran */
  LostDisks(KnownNodes before) {
    this.before = before;
    before.getNodesList().forEach(node -> unmet.add(NodeId.of(node.getNodeId())));
  }

  /** Records a connected peer. If it is new, returns its former id: that of the only stored peer with its name and address. */
  Optional<NodeId> met(PeerIdentity peer, FunctionView view) {
    unmet.remove(peer.id());
    if (!peer.durable() || peer.uplink() != null || view.row(peer.id()) != null) {
      return Optional.empty();
    }
    List<NodeId> namesakes = before.getNodesList().stream()
        .filter(node -> hasNameAndAddressOf(peer, node))
        .map(node -> NodeId.of(node.getNodeId()))
        .toList();
    return namesakes.size() == 1 && unmet.remove(namesakes.get(0))
        ? Optional.of(namesakes.get(0))
        : Optional.empty();
  }

  private static boolean hasNameAndAddressOf(PeerIdentity peer, NodeAddress node) {
    return node.getDurableName().equals(peer.name())
        && node.getHost().equals(peer.address().host())
        && node.getPort() == peer.address().port();
  }
}
