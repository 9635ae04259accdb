package io.miso.node.failover;

import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.FeedMessage;
import io.miso.grpc.replication.v1.FollowerReport;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A primary's term. It feeds the other nodes, releases replies, and replaces a standby that fails.
 *
 * <p>Invariant: the only other node that the voters may list, now or through a delayed proposal, is {@link #awaited}. That changes from one node to another, or to
 * none, only with a decision of the voters. Every released reply is therefore on the disk of whichever node can be promoted.
 */
final class Leading implements FailoverState {
  /** Candidates get the commits of this interval together, which saves them most disk writes. */
  private static final long CANDIDATE_INTERVAL_MS = 50;

  private static final long MAX_CLIENTS_MS = 1_000;
  private static final int TIMEOUTS_PER_REPLY = 4;

  /** The commits that a connected node still needs may take this many times the usual memory. */
  private static final int BACKLOG_FACTOR = 4;

  final StandbyGate gate;
  final Followers followers;
  private final FailoverRole role;
  private final FailoverScope scope;
  private final RecentCommits recent;
  private final long firstSequence;
  private final long sinceMs;
  private @Nullable NodeId awaited;
  private long awaitedLinkedAtMs;
  private boolean wasAwaitedLinked;

  /** Every later primary has the commits up to here. Candidates get no others, so their copies are prefixes of either survivor's. */
  private long confirmed;

  private @Nullable PlannedMove move;
  private boolean hasServed;

  Leading(FailoverRole role) {
    this.role = role;
    this.scope = role.scope;
    this.recent = role.copy.recent;
    this.gate = new StandbyGate(role);
    this.followers = new Followers(role);
    this.firstSequence = recent.head().getSequence();
    this.sinceMs = role.time.nowMs();
    rolesChanged();
    role.copy.record(role.term());
  }

  /** Adopts a decision within this epoch, which voids all earlier proposals. */
  void rolesChanged() {
    awaited = role.roles().standby();
    awaitedLinkedAtMs = role.time.nowMs();
    gate.setStandby(Optional.ofNullable(scope.primaries().link(awaited))
        .map(link -> link.identity().info()));
  }

  @Override
  public void received(FailoverMessage message, PeerLink from) {
    CommitFeed feed = followers.of(from.identity().id());
    if (feed == null || !message.hasReport()) {
      return;
    }
    FollowerReport report = message.getReport();
    if (report.hasPosition()
        && report.getPosition().getTerm() != role.term()
        && report.getConfirmed().getGeneration() == role.roles().value().getGeneration()
        && report.getConfirmed().getSequence() > firstSequence) {
      role.invalidate("lacks confirmed writes that '" + from.identity().name() + "' has");
    } else {
      feed.take(report);
    }
  }

  @Override
  public void advance() {
    followers.refresh();
    followers.start(awaited, successor());
    releaseReplies();
    chooseStandby();
    if (move != null && !move.advance()) {
      move = null;
    }
    feed();
    role.copy.setFollowerFull(followers.all().stream().anyMatch(CommitFeed::isFull));
    hasServed = hasServed || obstacle().isEmpty();
  }

  private void releaseReplies() {
    CommitFeed standby = followers.of(awaited);
    if (wasAwaitedLinked || standby != null) {
      awaitedLinkedAtMs = role.time.nowMs();
    }
    wasAwaitedLinked = standby != null;
    if (awaited == null) {
      confirmed = recent.head().getSequence();
      if (mayServeAlone()) {
        gate.release(confirmed, Long.MAX_VALUE);
      }
    } else if (standby != null) {
      confirmed = Math.max(confirmed, standby.saved());
      if (isListed() || mayServeAlone()) {
        gate.release(standby.saved(), standby.report().getProbe());
      }
    }
    gate.failOlderThan(TIMEOUTS_PER_REPLY * scope.timeoutMs());
  }

  private void chooseStandby() {
    if (awaited == null) {
      awaited = followers.candidates(null, confirmed).stream()
          .max(Comparator.comparing(feed -> feed.node().equals(successor())))
          .map(CommitFeed::node)
          .orElse(null);
      awaitedLinkedAtMs = role.time.nowMs();
    }
    CommitFeed standby = followers.of(awaited);
    if (awaited != null && shouldDrop(standby)) {
      role.proposals.propose(role.roles().withoutStandby());
    } else if (standby != null && !isListed() && standby.saved() >= confirmed) {
      role.proposals.propose(role.roles().withStandby(standby.link.identity()));
    }
  }

  /** A failed standby without a replacement stays listed, because it can then still take over. */
  private boolean shouldDrop(@Nullable CommitFeed standby) {
    if (standby != null && standby.needsScan()) {
      return true;
    }
    if (standbyFault().isPresent()) {
      return mayServeAlone()
          || followers.all().stream().anyMatch(CommitFeed::isClosingScan)
          || !followers.candidates(awaited, confirmed).isEmpty();
    }
    return move != null
        && followers.candidates(awaited, confirmed).stream()
            .anyMatch(feed -> feed.node().equals(successor()));
  }

  private Optional<String> standbyFault() {
    CommitFeed standby = followers.of(awaited);
    if (standby != null) {
      return standby.fault();
    }
    return role.time.since(awaitedLinkedAtMs) > FailoverRole.RECONNECT_MS
        ? Optional.of("is unreachable")
        : Optional.empty();
  }

  private void feed() {
    long head = recent.head().getSequence();
    long unneeded = confirmed;
    boolean mayRest = mayRest();
    for (CommitFeed feed : followers.all()) {
      if (feed.node().equals(awaited)) {
        boolean isUrgent = gate.hasReplyOlderThan(scope.timeoutMs());
        feed.send(isUrgent ? head : followers.paceOf(feed), gate.probe(), mayRest, this::header);
      } else if (feed.isDue(CANDIDATE_INTERVAL_MS)) {
        feed.send(confirmed, 0, mayRest, this::header);
      }
      unneeded = Math.min(unneeded, feed.queuedUpTo());
    }
    recent.trim(role.retainedBytes(), unneeded);
    // Held replies limit what a working standby lacks.
    recent.trim(BACKLOG_FACTOR * role.retainedBytes(), hasStandby() ? confirmed : head);
  }

  private boolean mayRest() {
    return gate.isEmpty()
        && hasServed
        && move == null
        && isListed()
        && wasAwaitedLinked
        && confirmed == recent.head().getSequence()
        && !role.isDamaged()
        && !hasDiskFault();
  }

  @Override
  public long restsUntilMs() {
    long untilMs = mayRest() ? Long.MAX_VALUE : 0;
    for (CommitFeed feed : followers.all()) {
      untilMs = Math.min(untilMs, feed.restsUntilMs());
    }
    return untilMs;
  }

  private FeedMessage.Builder header() {
    Route route = scope.primaries().route(role.function);
    return FeedMessage.newBuilder()
        .setTimeMs(scope.clock().millis())
        .setConfirmed(confirmed)
        .addAllCandidates(candidates())
        .setResigns(role.isDamaged() || hasDiskFault())
        .setFault(route.kind() == Route.Kind.UNAVAILABLE ? route.fault() : "");
  }

  private boolean hasDiskFault() {
    return scope.durability().refusal().isPresent() || gate.isDiskSlowerThan(scope.timeoutMs());
  }

  private boolean isListed() {
    return role.roles().value().hasStandby();
  }

  /** Returns true if the voters list a standby, and it works. */
  boolean hasStandby() {
    return isListed() && standbyFault().isEmpty();
  }

  private boolean mayServeAlone() {
    return scope.settings().failover().servesAlone() || role.roles().value().getIsConverting();
  }

  @Override
  public Optional<String> obstacle() {
    if (move != null && move.isFenced()) {
      return Optional.of("its primary is moving");
    }
    if (hasDiskFault()) {
      return Optional.of(role.ofPrimary("cannot write to its disk"));
    }
    if (!hasServed && awaitsClients()) {
      return Optional.of(role.ofPrimary("is starting"));
    }
    if (isListed()) {
      return standbyFault()
          .map(fault -> "its standby '" + role.roles().value().getStandby().getName() + "' " + fault
              + role.votersFault());
    }
    if (mayServeAlone()) {
      return Optional.empty();
    }
    return Optional.of(role.ofPrimary(
            followers.all().stream()
                    .anyMatch(feed -> feed.isStarted() || feed.fault().isEmpty())
                ? "is preparing a standby"
                : "has no standby; start another node with storage, or set MISO_FAILOVER_ALONE=true")
        + role.votersFault());
  }

  /** Subscribers move first, so that they miss no message of this term. */
  private boolean awaitsClients() {
    return role.time.since(sinceMs) < MAX_CLIENTS_MS
        && !(role.haveClientsMoved()
            && followers.all().stream().allMatch(this::hasNoClientsToMove));
  }

  /** A failed primary may be frozen, and closes its connections if it is not. */
  private boolean hasNoClientsToMove(CommitFeed feed) {
    return feed.report().getHaveClientsMoved()
        || (role.assignment().isForced()
            && feed.link.identity().name().equals(role.roles().value().getLastFailoverFrom()));
  }

  @Override
  public List<String> candidates() {
    return followers.candidates(role.roles().standby(), confirmed).stream()
        .map(feed -> feed.link.identity().name())
        .toList();
  }

  void startMove(PeerLink to, long deadlineMs, Consumer<String> outcome) {
    move = new PlannedMove(role, this, to, deadlineMs, outcome);
  }

  boolean isMoving() {
    return move != null;
  }

  private @Nullable NodeId successor() {
    return move == null ? null : move.successor.identity().id();
  }

  /** Ends the term. The route must already refuse writes. */
  void stepDown() {
    gate.close(move != null && move.isCovered());
    role.primaryTimeMs = scope.clock().millis();
    role.copy.stopRecording(() -> {});
    if (move != null) {
      move.termEnded();
    }
  }
}
