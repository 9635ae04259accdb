package io.miso.node.voting;

import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.node.identity.NodeId;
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

  Stream<VoterLink> to(VoterId voter) {
    return all().filter(link -> link.state().getSelf().equals(voter));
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
