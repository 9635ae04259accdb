package io.miso.node.voting.raft;

import static io.miso.node.voting.raft.EntryCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.RaftEnvelope.Kind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts MicroRaft's messages. */
final class MessageCodec {
  private MessageCodec() {}

  static RaftEnvelope encode(RaftEndpoint receiver, RaftMessage message) {
    RaftEnvelope.Builder out = RaftEnvelope.newBuilder()
        .setGroup((Long) message.getGroupId())
        .setSender(Endpoint.encode(message.getSender()))
        .setReceiver(Endpoint.encode(receiver))
        .setTerm(message.getTerm());
    if (message instanceof PreVoteRequest request) {
      out.setKind(Kind.PRE_VOTE_REQUEST)
          .setLogIndex(request.getLastLogIndex())
          .setLogTerm(request.getLastLogTerm());
    } else if (message instanceof PreVoteResponse response) {
      out.setKind(Kind.PRE_VOTE_RESPONSE).setIsGranted(response.isGranted());
    } else if (message instanceof VoteRequest request) {
      out.setKind(Kind.VOTE_REQUEST)
          .setLogIndex(request.getLastLogIndex())
          .setLogTerm(request.getLastLogTerm())
          .setIsSticky(request.isSticky());
    } else if (message instanceof VoteResponse response) {
      out.setKind(Kind.VOTE_RESPONSE).setIsGranted(response.isGranted());
    } else if (message instanceof TriggerLeaderElectionRequest request) {
      out.setKind(Kind.TRIGGER_ELECTION)
          .setLogIndex(request.getLastLogIndex())
          .setLogTerm(request.getLastLogTerm());
    } else {
      encodeReplication(message, out);
    }
    return out.build();
  }

  private static void encodeReplication(RaftMessage message, RaftEnvelope.Builder out) {
    if (message instanceof AppendEntriesRequest request) {
      out.setKind(Kind.APPEND_REQUEST)
          .setLogIndex(request.getPreviousLogIndex())
          .setLogTerm(request.getPreviousLogTerm())
          .setCommitIndex(request.getCommitIndex())
          .setQuerySequence(request.getQuerySequenceNumber())
          .setFlowSequence(request.getFlowControlSequenceNumber())
          .addAllEntries(
              request.getLogEntries().stream().map(EntryCodec::encode).toList());
    } else if (message instanceof AppendEntriesSuccessResponse response) {
      out.setKind(Kind.APPEND_SUCCESS)
          .setLogIndex(response.getLastLogIndex())
          .setQuerySequence(response.getQuerySequenceNumber())
          .setFlowSequence(response.getFlowControlSequenceNumber());
    } else if (message instanceof AppendEntriesFailureResponse response) {
      out.setKind(Kind.APPEND_FAILURE)
          .setLogIndex(response.getExpectedNextIndex())
          .setQuerySequence(response.getQuerySequenceNumber())
          .setFlowSequence(response.getFlowControlSequenceNumber());
    } else if (message instanceof InstallSnapshotRequest request) {
      out.setKind(Kind.SNAPSHOT_REQUEST)
          .setLogIndex(request.getSnapshotIndex())
          .setLogTerm(request.getSnapshotTerm())
          .setIsFromLeader(request.isSenderLeader())
          .setQuerySequence(request.getQuerySequenceNumber())
          .setFlowSequence(request.getFlowControlSequenceNumber())
          .setSnapshotMembers(EntryCodec.encode(request.getGroupMembersView()));
      Optional.ofNullable(request.getSnapshotChunk())
          .map(EntryCodec::encode)
          .ifPresent(out::setSnapshot);
    } else if (message instanceof InstallSnapshotResponse response) {
      out.setKind(Kind.SNAPSHOT_RESPONSE)
          .setLogIndex(response.getSnapshotIndex())
          .setQuerySequence(response.getQuerySequenceNumber())
          .setFlowSequence(response.getFlowControlSequenceNumber());
    } else {
      throw new IllegalArgumentException("unknown Raft message: " + message);
    }
  }

  /** Returns null for a kind that this release does not know. */
  static @Nullable RaftMessage decode(RaftEnvelope in) {
    return switch (in.getKind()) {
      case PRE_VOTE_REQUEST -> preVoteRequest(in);
      case PRE_VOTE_RESPONSE -> preVoteResponse(in);
      case VOTE_REQUEST -> voteRequest(in);
      case VOTE_RESPONSE -> voteResponse(in);
      case TRIGGER_ELECTION -> triggerElection(in);
      case APPEND_REQUEST -> appendRequest(in);
      case APPEND_SUCCESS -> appendSuccess(in);
      case APPEND_FAILURE -> appendFailure(in);
      case SNAPSHOT_REQUEST -> snapshotRequest(in);
      case SNAPSHOT_RESPONSE -> snapshotResponse(in);
      case UNKNOWN, UNRECOGNIZED -> null;
    };
  }

  private static RaftMessage preVoteRequest(RaftEnvelope in) {
    return MODELS
        .createPreVoteRequestBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setLastLogIndex(in.getLogIndex())
        .setLastLogTerm(in.getLogTerm())
        .build();
  }

  private static RaftMessage preVoteResponse(RaftEnvelope in) {
    return MODELS
        .createPreVoteResponseBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setGranted(in.getIsGranted())
        .build();
  }

  private static RaftMessage voteRequest(RaftEnvelope in) {
    return MODELS
        .createVoteRequestBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setLastLogIndex(in.getLogIndex())
        .setLastLogTerm(in.getLogTerm())
        .setSticky(in.getIsSticky())
        .build();
  }

  private static RaftMessage voteResponse(RaftEnvelope in) {
    return MODELS
        .createVoteResponseBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setGranted(in.getIsGranted())
        .build();
  }

  private static RaftMessage triggerElection(RaftEnvelope in) {
    return MODELS
        .createTriggerLeaderElectionRequestBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setLastLogIndex(in.getLogIndex())
        .setLastLogTerm(in.getLogTerm())
        .build();
  }

  private static RaftMessage appendRequest(RaftEnvelope in) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setPreviousLogIndex(in.getLogIndex())
        .setPreviousLogTerm(in.getLogTerm())
        .setCommitIndex(in.getCommitIndex())
        .setQuerySequenceNumber(in.getQuerySequence())
        .setFlowControlSequenceNumber(in.getFlowSequence())
        .setLogEntries(in.getEntriesList().stream().map(EntryCodec::decode).toList())
        .build();
  }

  private static RaftMessage appendSuccess(RaftEnvelope in) {
    return MODELS
        .createAppendEntriesSuccessResponseBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setLastLogIndex(in.getLogIndex())
        .setQuerySequenceNumber(in.getQuerySequence())
        .setFlowControlSequenceNumber(in.getFlowSequence())
        .build();
  }

  private static RaftMessage appendFailure(RaftEnvelope in) {
    return MODELS
        .createAppendEntriesFailureResponseBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setExpectedNextIndex(in.getLogIndex())
        .setQuerySequenceNumber(in.getQuerySequence())
        .setFlowControlSequenceNumber(in.getFlowSequence())
        .build();
  }

  private static RaftMessage snapshotRequest(RaftEnvelope in) {
    return MODELS
        .createInstallSnapshotRequestBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setSnapshotIndex(in.getLogIndex())
        .setSnapshotTerm(in.getLogTerm())
        .setSenderLeader(in.getIsFromLeader())
        .setQuerySequenceNumber(in.getQuerySequence())
        .setFlowControlSequenceNumber(in.getFlowSequence())
        .setTotalSnapshotChunkCount(1)
        .setSnapshotChunk(in.hasSnapshot() ? EntryCodec.decode(in.getSnapshot()) : null)
        .setSnapshottedMembers(List.of(Endpoint.of(in.getSender())))
        .setGroupMembersView(EntryCodec.decode(in.getSnapshotMembers()))
        .build();
  }

  private static RaftMessage snapshotResponse(RaftEnvelope in) {
    return MODELS
        .createInstallSnapshotResponseBuilder()
        .setGroupId(in.getGroup())
        .setSender(Endpoint.of(in.getSender()))
        .setTerm(in.getTerm())
        .setSnapshotIndex(in.getLogIndex())
        .setQuerySequenceNumber(in.getQuerySequence())
        .setFlowControlSequenceNumber(in.getFlowSequence())
        .build();
  }
}
