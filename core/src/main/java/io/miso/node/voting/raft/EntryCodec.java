package io.miso.node.voting.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.miso.grpc.replication.v1.ArbiterEntries;
import io.miso.grpc.replication.v1.ArbiterEntry;
import io.miso.grpc.replication.v1.RaftEntry;
import io.miso.grpc.replication.v1.RaftMemberChange;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.RaftSnapshot;
import java.util.Collection;
import java.util.List;

/** Converts MicroRaft's log entries, snapshots and member lists. A snapshot always has one chunk. */
final class EntryCodec {
  static final RaftModelFactory MODELS = Abstainer.paddingModels();

  private EntryCodec() {}

  static RaftEntry encode(LogEntry entry) {
    RaftEntry.Builder encoded =
        RaftEntry.newBuilder().setIndex(entry.getIndex()).setTerm(entry.getTerm());
    if (entry.getOperation() instanceof ArbiterEntry write) {
      encoded.setWrite(write);
    } else if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
      encoded.setChange(RaftMemberChange.newBuilder()
          .setSubject(Endpoint.encode(change.getEndpoint()))
          .setResult(members(entry.getIndex(), change.getMembers(), change.getVotingMembers())));
    }
    return encoded.build();
  }

  static RaftSnapshot encode(SnapshotChunk chunk) {
    return RaftSnapshot.newBuilder()
        .setIndex(chunk.getIndex())
        .setTerm(chunk.getTerm())
        .setMembers(encode(chunk.getGroupMembersView()))
        .setContent((ArbiterEntries) chunk.getOperation())
        .build();
  }

  static RaftMembers encode(RaftGroupMembersView view) {
    return members(view.getLogIndex(), view.getMembers(), view.getVotingMembers());
  }

  static RaftMembers members(
      long index, Collection<RaftEndpoint> all, Collection<RaftEndpoint> voting) {
    return RaftMembers.newBuilder()
        .setLogIndex(index)
        .addAllAll(Endpoint.encode(Abstainer.strip(all)))
        .addAllVoting(Endpoint.encode(Abstainer.strip(voting)))
        .build();
  }

  static LogEntry decode(RaftEntry entry) {
    Object operation = switch (entry.getOperationCase()) {
      case WRITE -> entry.getWrite();
      case CHANGE -> decode(entry.getChange());
      case OPERATION_NOT_SET -> Registers.NEW_TERM;
    };
    return MODELS
        .createLogEntryBuilder()
        .setIndex(entry.getIndex())
        .setTerm(entry.getTerm())
        .setOperation(operation)
        .build();
  }

  static SnapshotChunk decode(RaftSnapshot snapshot) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(snapshot.getIndex())
        .setTerm(snapshot.getTerm())
        .setSnapshotChunkIndex(0)
        .setSnapshotChunkCount(1)
        .setGroupMembersView(decode(snapshot.getMembers()))
        .setOperation(snapshot.getContent())
        .build();
  }

  static RaftGroupMembersView decode(RaftMembers members) {
    List<RaftEndpoint> voting = Endpoint.of(members.getVotingList());
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(members.getLogIndex())
        .setMembers(Abstainer.pad(Endpoint.of(members.getAllList()), voting))
        .setVotingMembers(Abstainer.pad(voting, voting))
        .build();
  }

  private static UpdateRaftGroupMembersOp decode(RaftMemberChange change) {
    return MODELS
        .createUpdateRaftGroupMembersOpBuilder()
        .setEndpoint(Endpoint.of(change.getSubject()))
        .setMode(mode(change))
        .setMembers(Endpoint.of(change.getResult().getAllList()))
        .setVotingMembers(Endpoint.of(change.getResult().getVotingList()))
        .build();
  }

  private static MembershipChangeMode mode(RaftMemberChange change) {
    if (change.getResult().getVotingList().contains(change.getSubject())) {
      return MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
    }
    return change.getResult().getAllList().contains(change.getSubject())
        ? MembershipChangeMode.ADD_LEARNER
        : MembershipChangeMode.REMOVE_MEMBER;
  }
}
