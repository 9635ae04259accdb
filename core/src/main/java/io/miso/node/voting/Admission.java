package io.miso.node.voting;

import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.node.voting.raft.RaftMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One step of the leader toward a group with one member for each name in MISO_VOTERS. A newcomer first catches up as a learner. An absent member leaves before its
 * successor votes, and a present one afterwards, so that no step lowers the number of failures that the group survives.
 */
final class Admission {
  private final RaftMember leader;
  private final VoterId self;
  private final RaftMembers members;

  /** The reachable nodes that run Raft, including this one. */
  private final List<VoterId> present = new ArrayList<>();

  private final List<String> wanted;

  Admission(
      RaftMember leader, VoterId self, List<String> configured, List<VoterAnnouncement> peers) {
    this.leader = leader;
    this.self = self;
    this.members = leader.committedMembers();
    present.add(self);
    peers.stream()
        .filter(VoterAnnouncement::getRunsRaft)
        .forEach(peer -> present.add(peer.getSelf()));
    // During a rollout, successive leaders would otherwise undo each other's changes.
    boolean isAgreed = peers.stream()
        .filter(peer -> configured.contains(peer.getSelf().getName()))
        .allMatch(peer -> peer.getConfiguredList().equals(configured));
    this.wanted = isAgreed
        ? configured
        : members.getAllList().stream().map(VoterId::getName).distinct().toList();
  }

  void step() {
    Optional<VoterId> learner = members.getAllList().stream()
        .filter(member -> !members.getVotingList().contains(member))
        .findFirst();
    Optional<VoterId> newcomer = present.stream()
        .filter(node -> isWanted(node) && !hasPresentMember(node.getName()))
        .findFirst();
    if (learner.isEmpty()) {
      newcomer.ifPresentOrElse(leader::addLearner, this::shrink);
    } else if (present.contains(learner.get()) && isWanted(learner.get())) {
      advance(learner.get());
    } else if (!isWanted(learner.get())
        || newcomer.isPresent()
        || members.getVotingCount() > wanted.size()) {
      // An absent learner may only be reconnecting, so it stays unless it blocks another change.
      leader.remove(learner.get());
    }
  }

  private void advance(VoterId learner) {
    if (leader.hasCaughtUp(learner)) {
      surplus()
          .filter(member -> !present.contains(member) && members.getAllCount() > wanted.size())
          .findFirst()
          .ifPresentOrElse(leader::remove, () -> leader.promote(learner));
    }
  }

  private void shrink() {
    if (members.getVotingCount() > wanted.size()) {
      surplus().min(Comparator.comparing(present::contains)).ifPresent(this::retire);
    }
  }

  private void retire(VoterId member) {
    List<VoterId> remaining = members.getVotingList().stream()
        .filter(other -> !other.equals(member) && present.contains(other))
        .toList();
    if (2 * remaining.size() <= members.getVotingCount() - 1) {
      return;
    }
    if (member.equals(self)) {
      remaining.stream().filter(this::isWanted).findFirst().ifPresent(leader::transferLeadership);
    } else {
      leader.remove(member);
    }
  }

  /** Returns the voting members whose name is no longer wanted, or belongs to another member that is present. */
  private Stream<VoterId> surplus() {
    return members.getVotingList().stream()
        .filter(member -> !isWanted(member)
            || presentMembers(member.getName()).anyMatch(other -> !other.equals(member)));
  }

  private boolean isWanted(VoterId node) {
    return wanted.contains(node.getName());
  }

  private boolean hasPresentMember(String name) {
    return presentMembers(name).findAny().isPresent();
  }

  private Stream<VoterId> presentMembers(String name) {
    return members.getAllList().stream()
        .filter(member -> member.getName().equals(name) && present.contains(member));
  }
}
