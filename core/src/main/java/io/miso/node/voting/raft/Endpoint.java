package io.miso.node.voting.raft;

import io.microraft.RaftEndpoint;
import io.miso.grpc.replication.v1.VoterId;
import java.util.Collection;
import java.util.List;

/** A voter's id for MicroRaft. Unlike a protobuf message, it has the same hash code in every process, which keeps simulations repeatable. */
record Endpoint(String name, long token) implements RaftEndpoint {
  static RaftEndpoint of(VoterId id) {
    return new Endpoint(id.getName(), id.getToken());
  }

  static List<RaftEndpoint> of(List<VoterId> ids) {
    return ids.stream().map(Endpoint::of).toList();
  }

  static VoterId encode(RaftEndpoint endpoint) {
    Endpoint own = (Endpoint) endpoint;
    return VoterId.newBuilder().setName(own.name).setToken(own.token).build();
  }

  static List<VoterId> encode(Collection<RaftEndpoint> endpoints) {
    return endpoints.stream().map(Endpoint::encode).toList();
  }

  @Override
  public Object getId() {
    return name + "/" + Long.toHexString(token);
  }
}
