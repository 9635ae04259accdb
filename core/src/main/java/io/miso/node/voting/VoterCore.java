package io.miso.node.voting;

import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.ArbiterEntry;
import io.miso.grpc.replication.v1.ArbiterRequest;
import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.grpc.replication.v1.VoterLeader;
import io.miso.grpc.replication.v1.VotingMessage;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.UnavailableException;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.voting.raft.RaftMember;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The actor of a node in a site with voters, whether or not the node votes. After each event, it stores the changes and announces the node's state.
 *
 * <p>While all voters vote and nothing changes, it {@linkplain Heartbeats rests}: the leader postpones its timers, and the others run theirs when its heartbeat arrives.
 */
final class VoterCore implements Core<Consumer<VoterCore>> {
  private static final Duration TICK = Duration.ofMillis(Heartbeats.INTERVAL_MS);

  private final VoterScope scope;
  private final Consumer<VotersStatus> publish;
  private final VoterLinks links = new VoterLinks();
  private final VoterDisk disk;
  private final VoterIdentity identity;
  private final Founding founding;
  private final LocalVoter voter;
  private final RequestRouter requests;
  private final VotersReport report;
  private final VoterTimers timers;
  private VoterAnnouncement announced = VoterAnnouncement.getDefaultInstance();
  private int reachableLinks;
  private boolean hasChangedSinceTick;
  private boolean isResting;

  VoterCore(VoterScope scope, Consumer<VotersStatus> publish, Runner<Consumer<VoterCore>> runner) {
    RandomGenerator random = new SplittableRandom(scope.seed());
    this.scope = scope;
    this.publish = publish;
    this.timers = new VoterTimers(
        scope.clock(), delay -> runner.tellAfter("timers", delay, core -> core.timers.woke()));
    this.disk = new VoterDisk(
        scope.durability(),
        task -> runner.tell(core -> {
          changed();
          task.run();
        }));
    this.identity = new VoterIdentity(scope, disk, random);
    this.founding = new Founding(scope, disk, links, random);
    this.voter = new LocalVoter(
        scope,
        disk,
        identity,
        new RaftMember.Host(
            scope.clock(),
            random,
            Heartbeats.restMs(scope.settings()),
            timers::add,
            this::sendWhenSaved));
    this.requests = new RequestRouter(disk, links, voter);
    this.report = new VotersReport(scope, disk, links, voter, founding);
    timers.add(TICK, this::tick);
    timers.wakeAt(timers.nextDueMs());
  }

  @Override
  public void handle(Consumer<VoterCore> event) {
    event.accept(this);
    do {
      founding.advance();
      if (voter.reconcile()) {
        changed();
      }
    } while (timers.runNext());
    int reachable = links.countReachable();
    if (reachable != reachableLinks || !disk.isSaved()) {
      reachableLinks = reachable;
      changed();
    }
    if (!isResting) {
      announced = announcement();
    }
    links.announce(announced, identity.seen());
    disk.flush();
    timers.wakeAt(isResting ? voter.endOfRest(timers.nextDueMs()) : timers.nextDueMs());
  }

  private void changed() {
    hasChangedSinceTick = true;
    isResting = false;
  }

  private void tick() {
    timers.add(TICK, this::tick);
    if (!isResting) {
      review();
    }
    voter.checkLeader();
  }

  private void review() {
    Optional<VoterLeader> leader = leader(link -> true);
    VotersStatus status = report.status(leader);
    publish.accept(status);
    report.log(leader, status);
    isResting = !hasChangedSinceTick && leader.isPresent() && isComplete(leader.get(), status);
    hasChangedSinceTick = false;
    voter
        .asLeader()
        .ifPresent(member -> new Admission(
                member,
                identity.self(),
                scope.configured(),
                links
                    .reachableIn(disk.current().getGroup())
                    .map(VoterLink::state)
                    .toList())
            .step());
  }

  private boolean isComplete(VoterLeader leader, VotersStatus status) {
    return leader.getMembers().getAllCount() == scope.configured().size()
        && status.getVotersList().stream()
            .allMatch(each -> each.getState() == VoterStatus.State.VOTING);
  }

  /** Adds a stream, whose history check may have revealed a rollback. */
  void opened(NodeId node, VoterLink link) {
    changed();
    identity.checkHistory();
    links.add(node, link);
  }

  void closed(VoterLink link) {
    changed();
    links.remove(link);
    if (link.leads()) {
      voter.leaderLost(link.state().getSelf());
    }
  }

  void received(VotingMessage message, VoterLink from) {
    switch (message.getContentCase()) {
      case ANNOUNCEMENT -> announced(message.getAnnouncement(), from);
      case RAFT -> {
        // The announcement may show that this node must not vote.
        if (from.hasAnnounced()) {
          voter.receive(message.getRaft());
        }
      }
      case REQUEST -> {
        changed();
        requests.receive(message.getRequest(), from);
      }
      case RESPONSE -> requests.receive(message.getResponse());
      case CONTENT_NOT_SET -> {
        // A message of a later release.
      }
    }
  }

  private void announced(VoterAnnouncement state, VoterLink from) {
    if (!state.equals(from.state())) {
      changed();
    }
    boolean wasLeader = from.leads();
    VoterId before = from.state().getSelf();
    from.announced(state);
    founding.learn(state.getGroup());
    identity.check(state);
    if (state.hasRevision()) {
      identity.remember(state.getRevision());
    }
    if (wasLeader && !from.leads()) {
      voter.leaderLost(before);
    }
  }

  void submit(ArbiterRequest request, Consumer<ArbiterEntry> current) {
    changed();
    requests.submit(request, current);
  }

  /** See {@link Voting#reset}. */
  void reset(CompletableFuture<Void> begun) {
    if (leader(link -> true).isPresent() || report.isElecting()) {
      begun.completeExceptionally(
          new UnavailableException(
              "the voters were not reset, because they have a majority. They admit new voters by themselves."));
    } else if (founding.propose()) {
      begun.complete(null);
    } else {
      begun.completeExceptionally(new UnavailableException(
          "the voters were not reset, because the new group needs all its members. Start "
              + String.join(", ", founding.missing())
              + " with the same MISO_VOTERS as this node."));
    }
  }

  private void sendWhenSaved(RaftEnvelope message) {
    disk.hold(() ->
        links.send(message.toBuilder().setRevision(identity.savedRevision()).build()));
  }

  private VoterAnnouncement announcement() {
    StoredVoter saved = disk.saved();
    VoterAnnouncement.Builder own = VoterAnnouncement.newBuilder()
        .addAllConfigured(scope.configured())
        .setGroup(saved.getGroup());
    if (saved.getSelf().equals(identity.self())
        && saved.getGroup().getId() == disk.current().getGroup().getId()) {
      own.setSelf(saved.getSelf()).setRunsRaft(voter.isRunning()).setVotes(voter.votes());
      if (voter.isRunning()) {
        own.setRevision(identity.savedRevision());
        leader(VoterLink::leads).ifPresent(own::setLeader);
      }
    }
    return own.build();
  }

  private Optional<VoterLeader> leader(Predicate<VoterLink> through) {
    return voter
        .asLeader()
        .map(member -> VoterLeader.newBuilder()
            .setId(identity.self())
            .setTerm(member.state().getTerm())
            .setMembers(member.committedMembers())
            .build())
        .or(() -> links
            .towardLeader(disk.current().getGroup())
            .filter(through)
            .map(link -> link.state().getLeader()));
  }
}
