package io.miso.node.voting;

import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredRaft;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.node.voting.raft.RaftMember;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Starts, stops and restarts this node's {@link RaftMember}, and stores its state. */
final class LocalVoter {
  /** Shorter than the library's timeout, which ends for all followers at the same time. */
  private static final long MAX_SILENCE_MS = 1_200;

  private static final long MIN_ELECTION_TIMEOUT_MS = 400;
  private static final long ELECTION_JITTER_MS = 300;
  private static final int MAX_DOUBLINGS = 3;
  private static final int ELECTIONS_PER_RUN = 6;

  /** The followers of a lost leader react this far apart, which avoids a split vote. */
  private static final long STAGGER_MS = 100;

  private final VoterScope scope;
  private final VoterDisk disk;
  private final VoterIdentity identity;
  private final RaftMember.Host host;
  private @Nullable RaftMember member;
  private StoredVoter startedFrom = StoredVoter.getDefaultInstance();
  private long electionTimeoutMs;
  private boolean hasStopped;

  /** Lengthens the election timeout while elections fail, because a vote waits for two disks. */
  private int doublings;

  LocalVoter(VoterScope scope, VoterDisk disk, VoterIdentity identity, RaftMember.Host host) {
    this.scope = scope;
    this.disk = disk;
    this.identity = identity;
    this.host = host;
  }

  boolean isRunning() {
    return member != null;
  }

  boolean votes() {
    return isRunning() && members().getVotingList().contains(identity.self());
  }

  Optional<RaftMember> asLeader() {
    return Optional.ofNullable(member).filter(RaftMember::leads);
  }

  private RaftMembers members() {
    return RaftMember.membersOf(disk.current());
  }

  void receive(RaftEnvelope message) {
    if (member != null
        && message.getGroup() == startedFrom.getGroup().getId()
        && message.getReceiver().equals(startedFrom.getSelf())) {
      identity.remember(message.getRevision());
      member.receive(message);
    }
  }

  /** Brings the member and the record into agreement. It must follow each event. Returns true if the member has started, stopped or changed. */
  boolean reconcile() {
    if (member != null
        && (!startedFrom.getSelf().equals(identity.self())
            || startedFrom.getGroup().getId() != disk.current().getGroup().getId())) {
      stop();
    }
    record();
    if (member != null && (member.needsRestart() || disk.hasFailed())) {
      stop();
    }
    if (member == null
        && !disk.hasFailed()
        && disk.current().getGroup().getIsConfirmed()
        && (scope.configured().contains(scope.name())
            || members().getAllList().contains(identity.self()))) {
      startedFrom = disk.current();
      electionTimeoutMs =
          (MIN_ELECTION_TIMEOUT_MS + host.random().nextLong(ELECTION_JITTER_MS)) << doublings;
      member = new RaftMember(startedFrom, electionTimeoutMs, host);
      record();
    }
    boolean hasChanged = (member != null && member.takeChange()) || hasStopped;
    hasStopped = false;
    return hasChanged;
  }

  /** Returns until when a resting node postpones a task. A follower waits until the leader's heartbeat is overdue. */
  long endOfRest(long dueMs) {
    return member == null || member.leads()
        ? dueMs + host.restMs()
        : Math.max(dueMs, member.leaderHeardMs() + host.restMs() + 2 * Heartbeats.INTERVAL_MS);
  }

  private void record() {
    if (member == null) {
      return;
    }
    StoredRaft state = member.state();
    if (member.hasEnded()) {
      stop();
      identity.renew("its membership has ended");
    } else if (!state.equals(disk.current().getRaft())) {
      disk.update(record -> record.setRaft(state).clearSeen().addAllSeen(identity.seen()));
    }
  }

  /** Restarts a member that has no leader. As an isolated candidate, MicroRaft 0.9 never stops writing new terms, and it never lengthens its election timeout. */
  void checkLeader() {
    RaftMember running = member;
    if (running == null || !votes()) {
      return;
    }
    if (running.leader().isPresent()) {
      doublings = 0;
      long maxSilenceMs = MAX_SILENCE_MS + host.restMs();
      long leftMs = Math.max(0, maxSilenceMs - running.silentMs());
      if (!running.leads() && leftMs <= Heartbeats.INTERVAL_MS) {
        abandon(running.leader().get(), leftMs, maxSilenceMs);
      }
    } else if (running.silentMs() > ELECTIONS_PER_RUN * electionTimeoutMs) {
      if (running.state().getTerm() > startedFrom.getRaft().getTerm()) {
        doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
      }
      stop();
    }
  }

  /** Seeks an election without waiting for the timeout, by a restart. It succeeds only if a majority has lost the leader. */
  void leaderLost(VoterId leader) {
    abandon(leader, 0, 0);
  }

  private void abandon(VoterId leader, long afterMs, long ifSilentMs) {
    long rank = members().getVotingList().stream()
        .filter(voter -> !voter.equals(leader))
        .takeWhile(voter -> !voter.equals(identity.self()))
        .count();
    host.timers().accept(Duration.ofMillis(afterMs + rank * STAGGER_MS), () -> {
      if (member != null
          && member.leader().equals(Optional.of(leader))
          && member.silentMs() >= ifSilentMs) {
        stop();
      }
    });
  }

  private void stop() {
    if (member != null) {
      member.stop();
      member = null;
      hasStopped = true;
    }
  }
}
