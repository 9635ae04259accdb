package io.miso.node.voting;

import io.miso.grpc.replication.v1.ArbiterEntry;
import io.miso.grpc.replication.v1.ArbiterRequest;
import io.miso.grpc.replication.v1.ArbiterResponse;
import io.miso.grpc.replication.v1.VotingMessage;
import io.miso.node.voting.raft.RaftMember;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Takes the arbiter's requests to the leader, through at most one other voter, and returns the responses. It drops a request if there is no leader. */
final class RequestRouter {
  /** The limit for a key and its value together. */
  static final int MAX_REQUEST_BYTES = 32 * 1024;

  private static final int MAX_PENDING = 1_024;

  private final VoterDisk disk;
  private final VoterLinks links;
  private final LocalVoter voter;

  /** The callbacks of the latest forwarded requests, by id. */
  private final Map<Long, Consumer<ArbiterEntry>> pending = new HashMap<>();

  private long lastId;

  RequestRouter(VoterDisk disk, VoterLinks links, LocalVoter voter) {
    this.disk = disk;
    this.links = links;
    this.voter = voter;
  }

  void submit(ArbiterRequest request, Consumer<ArbiterEntry> current) {
    route(request, link -> true, current);
  }

  void receive(ArbiterRequest request, VoterLink from) {
    if (request.getGroup() == disk.current().getGroup().getId() && isWithinLimit(request)) {
      route(
          request,
          link -> request.getMayForward() && link.leads(),
          entry -> from.send(VotingMessage.newBuilder()
              .setResponse(ArbiterResponse.newBuilder().setId(request.getId()).setCurrent(entry))));
    }
  }

  void receive(ArbiterResponse response) {
    Consumer<ArbiterEntry> current = pending.remove(response.getId());
    if (current != null) {
      current.accept(response.getCurrent());
    }
  }

  static boolean isWithinLimit(ArbiterRequest request) {
    return request.getWrite().getSerializedSize() + request.getRead().length() <= MAX_REQUEST_BYTES;
  }

  private void route(
      ArbiterRequest request, Predicate<VoterLink> mayUse, Consumer<ArbiterEntry> current) {
    Optional<RaftMember> leader = voter.asLeader();
    Consumer<ArbiterEntry> whenSaved = entry -> disk.hold(() -> current.accept(entry));
    if (leader.isEmpty()) {
      links
          .towardLeader(disk.current().getGroup())
          .filter(mayUse)
          .ifPresent(link -> forward(request, link, current));
    } else if (request.hasWrite()) {
      leader.get().write(request.getWrite(), whenSaved);
    } else {
      leader.get().read(request.getRead(), whenSaved);
    }
  }

  private void forward(ArbiterRequest request, VoterLink link, Consumer<ArbiterEntry> current) {
    pending.put(++lastId, current);
    pending.remove(lastId - MAX_PENDING);
    link.send(VotingMessage.newBuilder()
        .setRequest(request.toBuilder()
            .setId(lastId)
            .setGroup(disk.current().getGroup().getId())
            .setMayForward(!link.leads())));
  }
}
