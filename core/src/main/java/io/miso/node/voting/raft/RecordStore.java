package io.miso.node.voting.raft;

import static io.miso.node.voting.raft.EntryCodec.MODELS;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.miso.grpc.replication.v1.RaftEntry;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredRaft;
import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Collects MicroRaft's persistent state in one record, without blocking. The owner of the {@link RaftMember} writes the record before it sends messages. */
final class RecordStore implements RaftStore {
  private final RaftMembers founders;
  private StoredRaft state;

  RecordStore(VoterGroup group, StoredRaft state) {
    this.founders = RaftMembers.newBuilder()
        .addAllAll(group.getFoundersList())
        .addAllVoting(group.getFoundersList())
        .build();
    this.state = state;
  }

  StoredRaft state() {
    return state;
  }

  /** Returns the latest member list, which may be uncommitted. */
  RaftMembers members() {
    RaftMembers latest = membersBeforeLog();
    for (RaftEntry entry : state.getEntriesList()) {
      if (entry.hasChange()) {
        latest = entry.getChange().getResult();
      }
    }
    return latest;
  }

  private RaftMembers membersBeforeLog() {
    return state.hasSnapshot() ? state.getSnapshot().getMembers() : founders;
  }

  void raiseTerm(int term) {
    state = state.toBuilder().setTerm(term).clearVotedFor().build();
  }

  RestoredRaftState restore(VoterId self) {
    return new RestoredRaftState(
        MODELS
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(Endpoint.of(self))
            .setVoting(membersBeforeLog().getVotingList().contains(self))
            .build(),
        EntryCodec.decode(founders),
        MODELS
            .createRaftTermPersistentStateBuilder()
            .setTerm(state.getTerm())
            .setVotedFor(state.hasVotedFor() ? Endpoint.of(state.getVotedFor()) : null)
            .build(),
        state.hasSnapshot() ? snapshot() : null,
        state.getEntriesList().stream().map(EntryCodec::decode).toList());
  }

  private SnapshotEntry snapshot() {
    SnapshotChunk chunk = EntryCodec.decode(state.getSnapshot());
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(chunk.getIndex())
        .setTerm(chunk.getTerm())
        .setGroupMembersView(chunk.getGroupMembersView())
        .setSnapshotChunks(List.of(chunk))
        .build();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState term) {
    StoredRaft.Builder next = state.toBuilder().setTerm(term.getTerm()).clearVotedFor();
    Optional.ofNullable(term.getVotedFor()).map(Endpoint::encode).ifPresent(next::setVotedFor);
    state = next.build();
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    state = state.toBuilder()
        .addAllEntries(entries.stream().map(EntryCodec::encode).toList())
        .build();
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    retain(entry -> entry.getIndex() > chunk.getIndex());
    state = state.toBuilder().setSnapshot(EntryCodec.encode(chunk)).build();
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    retain(entry -> entry.getIndex() < index);
  }

  private void retain(Predicate<RaftEntry> keeps) {
    state = state.toBuilder()
        .clearEntries()
        .addAllEntries(state.getEntriesList().stream().filter(keeps).toList())
        .build();
  }

  /** The member lists already say whether this node votes. */
  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {}

  /** The founders are stored with the group. */
  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}

  /** Storing the snapshot has removed these entries. */
  @Override
  public void truncateLogEntriesUntil(long index) {}

  /** A snapshot of one chunk is never incomplete. */
  @Override
  public void deleteSnapshotChunks(long index, int count) {}

  @Override
  public void flush() {}
}
