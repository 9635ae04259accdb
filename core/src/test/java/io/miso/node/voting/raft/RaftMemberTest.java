package io.miso.node.voting.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.RaftEntry;
import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.RaftMemberChange;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RaftMemberTest {
  private static final VoterId LEADER = VoterId.newBuilder().setName("a").build();
  private static final VoterId LEARNER = VoterId.newBuilder().setName("d").build();

  @Test
  void aLearnerThatWasRemovedAndAddedAgain_endsWithoutAResponse() {
    StoredVoter stored = StoredVoter.newBuilder()
        .setSelf(LEARNER)
        .setGroup(VoterGroup.newBuilder().addFounders(LEADER))
        .build();
    List<RaftEnvelope> sent = new ArrayList<>();
    RaftMember member = new RaftMember(
        stored,
        400,
        new RaftMember.Host(() -> 0, new Random(1), 0, (delay, task) -> {}, sent::add));
    assertThat(member.hasEnded()).isFalse();
    sent.clear();

    member.receive(RaftEnvelope.newBuilder()
        .setKind(RaftEnvelope.Kind.APPEND_REQUEST)
        .setSender(LEADER)
        .setTerm(1)
        .setCommitIndex(2)
        .addEntries(change(1, LEADER, LEARNER))
        .addEntries(change(2, LEADER))
        .addEntries(change(3, LEADER, LEARNER))
        .build());

    assertThat(member.hasEnded()).isTrue();
    assertThat(sent).isEmpty();
  }

  private static RaftEntry change(long index, VoterId... all) {
    return RaftEntry.newBuilder()
        .setIndex(index)
        .setTerm(1)
        .setChange(RaftMemberChange.newBuilder()
            .setSubject(LEARNER)
            .setResult(RaftMembers.newBuilder().addVoting(LEADER).addAllAll(List.of(all))))
        .build();
  }
}
