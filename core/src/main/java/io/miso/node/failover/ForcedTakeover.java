package io.miso.node.failover;

import io.miso.grpc.replication.v1.CopyQuality;
import io.miso.grpc.replication.v1.FailoverNode;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.PrimaryCommands;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which node an operator may force to take over. That erases all other copies, so the nodes tell each other what they have. */
final class ForcedTakeover {
  private final FailoverRole role;
  private final Map<PeerLink, CopyQuality> heard = new LinkedHashMap<>();
  private final Map<PeerLink, CopyQuality> sent = new LinkedHashMap<>();

  ForcedTakeover(FailoverRole role) {
    this.role = role;
  }

  void heard(PeerLink from, CopyQuality quality) {
    heard.put(from, quality);
  }

  /** Sends the quality of this node's copy to the peers that do not know it. */
  void announce() {
    heard.keySet().removeIf(PeerLink::isClosed);
    sent.keySet().removeIf(PeerLink::isClosed);
    CopyQuality own = role.copy.quality();
    for (PeerLink link : role.scope.primaries().links()) {
      if (sent.put(link, own) != own) {
        link.send(role.roles().message().setQuality(own));
      }
    }
  }

  boolean isAllowedHere() {
    return peerWithAllWrites().isEmpty()
        && betterPeer().isEmpty()
        && (hasCopy() || absentHolders().isEmpty());
  }

  /** Returns what an operator can do about an unavailable function. */
  String advice() {
    Optional<String> whole = peerWithAllWrites();
    if (whole.isPresent()) {
      return "'" + whole.get() + "' has all writes, so run 'miso doctor' there";
    }
    Optional<String> better = betterPeer();
    if (better.isEmpty() && !hasCopy() && !absentHolders().isEmpty()) {
      return "no reachable node has a whole copy, so start, restore or replace '"
          + String.join("' and '", absentHolders()) + "'";
    }
    if (better.isEmpty() && role.scope.unfitness().isPresent()) {
      return "run 'miso doctor' on a node that can be the primary";
    }
    String node = better.orElse(role.scope.settings().nodeName());
    return "to continue with the copy on '%s', which may %s, run: %s"
        .formatted(
            node,
            better.isPresent() || hasCopy() ? "lack writes" : "be empty",
            PrimaryCommands.force(role.function, node));
  }

  private boolean hasCopy() {
    return role.copy.quality() != CopyQuality.COPY_QUALITY_PARTIAL;
  }

  private Optional<String> peerWithAllWrites() {
    return reachable()
        .filter(peer -> peer.getValue() == CopyQuality.COPY_QUALITY_COMPLETE)
        .map(peer -> peer.getKey().identity())
        .filter(
            peer -> holders().anyMatch(holder -> holder.getId().equals(peer.id().toBytes())))
        .map(PeerIdentity::name)
        .findFirst();
  }

  private Optional<String> betterPeer() {
    return reachable()
        .filter(peer -> peer.getValue().compareTo(role.copy.quality()) > 0)
        .max(Map.Entry.comparingByValue())
        .map(peer -> peer.getKey().identity().name());
  }

  /** Returns the names of the primary and the standby, if they may still return with their disks. */
  private List<String> absentHolders() {
    return holders()
        .filter(holder -> !role.scope.host().view().isGone(NodeId.of(holder.getId())))
        .map(FailoverNode::getName)
        .filter(name -> !name.equals(role.scope.settings().nodeName())
            && reachable().noneMatch(peer -> peer.getKey().identity().name().equals(name)))
        .toList();
  }

  private Stream<FailoverNode> holders() {
    FailoverRoles roles = role.roles().value();
    return roles.hasStandby()
        ? Stream.of(roles.getPrimary(), roles.getStandby())
        : Stream.of(roles.getPrimary());
  }

  private Stream<Map.Entry<PeerLink, CopyQuality>> reachable() {
    return heard.entrySet().stream().filter(peer -> peer.getKey().isReachable());
  }
}
