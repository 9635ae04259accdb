package io.miso.node.voting;

import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterRevision;
import io.miso.grpc.replication.v1.VotingMessage;
import io.miso.node.identity.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The open streams to the other nodes of the site. */
final class VoterLinks {
  private final Map<NodeId, VoterLink> links = new TreeMap<>();

  void add(NodeId node, VoterLink link) {
    links.put(node, link);
  }

  void remove(VoterLink link) {
    links.values().remove(link);
  }

  Stream<VoterLink> all() {
    return links.values().stream();
  }

  Stream<VoterLink> reachableIn(VoterGroup group) {
    return all()
        .filter(link -> link.isReachable() && link.state().getGroup().getId() == group.getId());
  }

  int countReachable() {
    int count = 0;
    for (VoterLink link : links.values()) {
      count += link.isReachable() ? 1 : 0;
    }
    return count;
  }

  void announce(VoterAnnouncement own, Collection<VoterRevision> seen) {
    for (VoterLink link : links.values()) {
      link.announce(own, seen);
    }
  }

  void send(RaftEnvelope message) {
    for (VoterLink link : links.values()) {
      if (link.state().getSelf().equals(message.getReceiver())) {
        link.send(VotingMessage.newBuilder().setRaft(message));
      }
    }
  }

  /** Returns the link to the latest leader, or else to a voter that reaches it. */
  Optional<VoterLink> towardLeader(VoterGroup group) {
    return reachableIn(group)
        .filter(link -> link.state().hasLeader())
        .max(
            Comparator.comparingInt((VoterLink link) -> link.state().getLeader().getTerm())
                .thenComparing(VoterLink::leads));
  }
}
