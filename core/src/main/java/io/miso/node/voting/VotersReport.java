package io.miso.node.voting;

import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.grpc.replication.v1.VoterLeader;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Describes the voters for operators, and logs the changes. */
final class VotersReport {
  private static final Logger LOG = LoggerFactory.getLogger(VotersReport.class);

  /** Starts and elections take less time. */
  private static final long WARN_AFTER_MS = 15_000;

  /** The steps of a recovery take less time. */
  private static final long MIN_FAULT_MS = 5_000;

  private static final String ELECTING = "the voters are electing a leader";

  private final VoterScope scope;
  private final VoterDisk disk;
  private final VoterLinks links;
  private final LocalVoter voter;
  private final Founding founding;
  private String logged = "";
  private boolean hadLeader;
  private long leaderSeenMs;
  private String fault = "";
  private long faultSinceMs;

  VotersReport(
      VoterScope scope, VoterDisk disk, VoterLinks links, LocalVoter voter, Founding founding) {
    this.scope = scope;
    this.disk = disk;
    this.links = links;
    this.voter = voter;
    this.founding = founding;
    this.leaderSeenMs = scope.nowMs();
  }

  VotersStatus status(Optional<VoterLeader> leader) {
    Set<String> names = new TreeSet<>(scope.configured());
    VotersStatus.Builder status = VotersStatus.newBuilder();
    leader.ifPresent(known -> {
      names.addAll(votingNames(known));
      status.setLeader(known.getId().getName()).setTerm(known.getTerm());
    });
    names.forEach(name ->
        status.addVoters(VoterStatus.newBuilder().setName(name).setState(state(name, leader))));
    if (leader.isEmpty()) {
      status.setFault(fault(status.getVotersList()));
    }
    return status
        .addAllDifferingNodes(links
            .all()
            .filter(link ->
                link.hasAnnounced() && !link.state().getConfiguredList().equals(scope.configured()))
            .map(VoterLink::name)
            .sorted()
            .toList())
        .build();
  }

  /** Returns true if a majority votes, so that a missing leader is temporary. */
  boolean isElecting() {
    return status(Optional.empty()).getFault().equals(ELECTING);
  }

  private VoterStatus.State state(String name, Optional<VoterLeader> leader) {
    Predicate<VoterId> isAdmitted =
        id -> leader.isEmpty() || leader.get().getMembers().getVotingList().contains(id);
    if (name.equals(scope.name())) {
      return voter.votes() && isAdmitted.test(disk.current().getSelf())
          ? VoterStatus.State.VOTING
          : VoterStatus.State.WAITING;
    }
    if (links
        .reachableIn(disk.current().getGroup())
        .anyMatch(link -> link.name().equals(name)
            && link.state().getVotes()
            && isAdmitted.test(link.state().getSelf()))) {
      return VoterStatus.State.VOTING;
    }
    return links.all().anyMatch(link -> link.name().equals(name) && link.isReachable())
        ? VoterStatus.State.WAITING
        : VoterStatus.State.UNREACHABLE;
  }

  private String fault(List<VoterStatus> voters) {
    VoterGroup group = disk.current().getGroup();
    if (links
        .all()
        .map(link -> link.state().getGroup())
        .anyMatch(other ->
            other.getGeneration() == group.getGeneration() && other.getId() != group.getId())) {
      return "other nodes belong to another group of voters than this node";
    }
    if (!group.getIsConfirmed()) {
      List<String> missing = founding.missing();
      return missing.isEmpty()
          ? "the voters are forming their group"
          : "the voters form their group once all of them run with the same MISO_VOTERS; waiting for "
              + String.join(", ", missing);
    }
    List<String> absent = voters.stream()
        .filter(each -> each.getState() != VoterStatus.State.VOTING)
        .map(VoterStatus::getName)
        .toList();
    return 2 * absent.size() < voters.size()
        ? ELECTING
        : "this node reaches no majority of the voters; not voting: " + String.join(", ", absent);
  }

  void log(Optional<VoterLeader> leader, VotersStatus status) {
    if (!status.getFault().equals(fault)) {
      fault = status.getFault();
      faultSinceMs = scope.nowMs();
    }
    if (hadLeader) {
      leaderSeenMs = scope.nowMs();
    }
    hadLeader = leader.isPresent();
    if (leader.isPresent()) {
      logOnce(
          Level.INFO,
          "the voters are " + String.join(", ", votingNames(leader.get())) + "; their leader is "
              + status.getLeader());
    } else if (scope.nowMs() - leaderSeenMs > WARN_AFTER_MS
        && scope.nowMs() - faultSinceMs > MIN_FAULT_MS) {
      logOnce(
          Level.WARN,
          "no failover is possible: " + status.getFault() + ". Run 'miso voters' for details.");
    }
  }

  private void logOnce(Level level, String line) {
    if (!line.equals(logged)) {
      logged = line;
      LOG.atLevel(level).log(line);
    }
  }

  private static List<String> votingNames(VoterLeader leader) {
    return leader.getMembers().getVotingList().stream()
        .map(VoterId::getName)
        .sorted()
        .toList();
  }
}
