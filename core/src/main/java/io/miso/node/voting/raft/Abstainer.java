package io.miso.node.voting.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp.UpdateRaftGroupMembersOpBuilder;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A voter that never responds, and makes an even number of voters odd.
 *
 * <p>MicroRaft commits on n of 2n voters, which need not overlap a majority of the next member list. With the
 * abstainer it needs n + 1 of 2n + 1, and those are a majority of the real voters.
 *
 * <p>Invariant: only the library's memory has the abstainer. No message or stored record names it.
 */
final class Abstainer {
  /** No node has an empty name. */
  static final RaftEndpoint ENDPOINT = new Endpoint("", 0);

  private Abstainer() {}

  /** Returns the real members, and the abstainer if the number of real voters is even. */
  static List<RaftEndpoint> pad(Collection<RaftEndpoint> members, Collection<RaftEndpoint> voting) {
    return strip(voting).size() % 2 == 0
        ? Stream.concat(strip(members).stream(), Stream.of(ENDPOINT)).toList()
        : strip(members);
  }

  static List<RaftEndpoint> strip(Collection<RaftEndpoint> members) {
    return members.stream().filter(member -> !ENDPOINT.equals(member)).toList();
  }

  /** Returns a factory that pads the result of each membership change, including those that the library computes. */
  static RaftModelFactory paddingModels() {
    return new DefaultRaftModelFactory() {
      @Override
      public UpdateRaftGroupMembersOpBuilder createUpdateRaftGroupMembersOpBuilder() {
        return new PaddedChange();
      }
    };
  }

  private static final class PaddedChange extends DefaultUpdateRaftGroupMembersOpOrBuilder {
    private static final long serialVersionUID = 1;

    @Override
    public UpdateRaftGroupMembersOp build() {
      Collection<RaftEndpoint> voting = getVotingMembers();
      setMembers(pad(getMembers(), voting));
      setVotingMembers(pad(voting, voting));
      return super.build();
    }
  }
}
