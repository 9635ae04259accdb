package io.miso.node.voting;

import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.grpc.replication.v1.VoterRevision;
import io.miso.node.voting.raft.RaftMember;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the node a new voter id whenever it may have forgotten a vote or a log entry. It also remembers the revisions of other voters, so that they can detect a rollback. */
final class VoterIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(VoterIdentity.class);

  /** Enough for the largest group and as many replacements. */
  private static final int MAX_SEEN = 16;

  private final VoterScope scope;
  private final VoterDisk disk;
  private final RandomGenerator random;
  private final long start;
  private final long revisionAtStart;

  /** By token, with the most recently changed last. */
  private final Map<Long, VoterRevision> seen = new LinkedHashMap<>();

  VoterIdentity(VoterScope scope, VoterDisk disk, RandomGenerator random) {
    this.scope = scope;
    this.disk = disk;
    this.random = random;
    this.start = random.nextLong();
    this.revisionAtStart = disk.current().getRevision();
    disk.current().getSeenList().forEach(this::remember);
    checkHistory();
  }

  VoterId self() {
    return disk.current().getSelf();
  }

  /** Applies the findings of the node's recovery. */
  void checkHistory() {
    StoredVoter stored = disk.current();
    if (!stored.getNodeId().equals(scope.node().toBytes())
        || !self().getName().equals(scope.name())) {
      renew("it has a new node id or name");
    } else if (stored.getRolledBackIn() != rolledBackIn()) {
      renew("its data directory is an old or damaged copy");
    }
  }

  /** Compares this node's record with a peer's knowledge of it. */
  void check(VoterAnnouncement peer) {
    for (VoterRevision known : peer.getSeenList()) {
      if (known.getToken() == self().getToken()
          && known.getStart() != start
          && known.getRevision() > revisionAtStart) {
        renew("another voter has seen a later state of its data directory");
      }
    }
    RaftMembers committed = peer.getLeader().getMembers();
    RaftMembers own = RaftMember.membersOf(disk.current());
    if (peer.getGroup().getId() == disk.current().getGroup().getId()
        && committed.getLogIndex() > own.getLogIndex()
        && own.getAllList().contains(self())
        && !committed.getAllList().contains(self())) {
      renew("the other voters have removed it");
    }
  }

  /** Discards the id with its votes and its log. The node still remembers the group, so it founds no other. */
  void renew(String reason) {
    if (disk.current().hasRaft()) {
      LOG.warn(
          "this node gives up its vote, because {}. If MISO_VOTERS names it, a majority of the voters admits it again.",
          reason);
    }
    disk.update(record -> record
        .clearRaft()
        .setSelf(VoterId.newBuilder().setName(scope.name()).setToken(random.nextLong()))
        .setNodeId(scope.node().toBytes())
        .setRolledBackIn(rolledBackIn()));
  }

  private long rolledBackIn() {
    return scope.durability().history().getOwn().getRolledBackIn();
  }

  VoterRevision savedRevision() {
    return VoterRevision.newBuilder()
        .setToken(disk.saved().getSelf().getToken())
        .setStart(start)
        .setRevision(disk.saved().getRevision())
        .build();
  }

  void remember(VoterRevision other) {
    VoterRevision before = seen.get(other.getToken());
    if (before == null || before.getRevision() < other.getRevision()) {
      seen.remove(other.getToken());
      seen.put(other.getToken(), other);
      if (seen.size() > MAX_SEEN) {
        seen.remove(seen.keySet().iterator().next());
      }
    }
  }

  Collection<VoterRevision> seen() {
    return seen.values();
  }
}
