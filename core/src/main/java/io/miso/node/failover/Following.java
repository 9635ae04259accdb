package io.miso.node.failover;

import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.FeedMessage;
import io.miso.grpc.replication.v1.FollowerReport;
import io.miso.node.primary.PeerLink;
import io.miso.node.voting.Heartbeats;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Another node is the primary. This node takes its feed, and proposes its own promotion if it is the standby and suspects the primary. */
final class Following implements FailoverState {
  private final FailoverRole role;
  private final FailoverScope scope;
  private @Nullable FeedReceiver receiver;
  private FeedMessage latest = FeedMessage.getDefaultInstance();
  private FollowerReport reported = FollowerReport.getDefaultInstance();
  private long reportedAtMs;
  private long reports;
  private long heardAtMs;
  private long linkedAtMs;
  private boolean wasLinked;
  private boolean owesAnswer;
  private boolean hasErasedSurplus;

  Following(FailoverRole role) {
    this.role = role;
    this.scope = role.scope;
    this.heardAtMs = role.time.nowMs();
  }

  @Override
  public void received(FailoverMessage message, PeerLink from) {
    if (!message.hasFeed() || !from.identity().id().equals(role.roles().primary())) {
      return;
    }
    latest = message.getFeed();
    heardAtMs = role.time.nowMs();
    owesAnswer = true;
    role.primaryTimeMs = latest.getTimeMs();
    if (receiver == null || !receiver.link.equals(from) || receiver.session < latest.getSession()) {
      receiver = new FeedReceiver(role, from, latest.getSession());
    }
    receiver.take(latest);
    if (!latest.getIsIdle()) {
      hasErasedSurplus = false;
    } else if (!hasErasedSurplus && role.copy.isIdle() && isSurplus()) {
      hasErasedSurplus = true;
      receiver.abandon();
      role.copy.erase(CommitPosition.getDefaultInstance());
    }
  }

  /** A copy that gets no commits would keep deleted and expired data forever. */
  private boolean isSurplus() {
    return role.roles().standby() != null
        && !role.isStandby()
        && scope.engine().table().count(role.function) > 0
        && (scope.settings().failover().isWitness() || latest.getCandidatesCount() > 0);
  }

  /** Asks for a scan, because the copy has become incomplete. */
  void abandonFeed() {
    if (receiver != null) {
      receiver.abandon();
    }
  }

  @Override
  public void advance() {
    if (!scope.host().hasDiscoveredPeers()) {
      heardAtMs = role.time.nowMs();
    }
    boolean isLinked = link() != null;
    if (wasLinked || isLinked) {
      linkedAtMs = role.time.nowMs();
    }
    wasLinked = isLinked;
    if (receiver != null && !receiver.link.isClosed()) {
      receiver.advance();
      report(receiver);
    }
    role.copy.recent.trim(role.retainedBytes(), Long.MAX_VALUE);
    // The node keeps answering meanwhile, so a false suspicion without a quorum stops nothing.
    if (suspectsPrimary()
        && role.isStandby()
        && role.copy.isComplete()
        && scope.unfitness().isEmpty()) {
      role.proposals.propose(
          role.roles().promoted(scope.node(), scope.incarnation(), scope.clock().millis()));
    }
  }

  private void report(FeedReceiver feed) {
    FollowerReport report = feed.report()
        .setUnfitness(scope.unfitness().orElse(""))
        .setIsHeapFull(scope.engine().isFull(role.function))
        .setIsDiskFull(scope.engine().isDiskFull(role.function))
        .setHaveClientsMoved(role.haveClientsMoved())
        .build();
    // While a commit is being written, other news can wait for it.
    boolean isNews = role.copy.isIdle()
        ? !report.equals(reported)
        : !report.getPosition().equals(reported.getPosition())
            || report.getTakenBytes() - reported.getTakenBytes() > FeedWindow.MAX_PART_BYTES;
    // A node that no longer hears the primary falls silent, so that the primary notices too.
    boolean isDue =
        owesAnswer && (restMs() > 0 || role.time.since(reportedAtMs) >= Heartbeats.INTERVAL_MS);
    if (isNews || isDue) {
      owesAnswer = false;
      reported = report;
      reportedAtMs = role.time.nowMs();
      feed.link.send(role.roles().message().setReport(report.toBuilder().setNumber(++reports)));
    }
  }

  private long restMs() {
    return Math.min(Heartbeats.MAX_REST_MS, Integer.toUnsignedLong(latest.getRestMs()));
  }

  /** The next heartbeat normally comes first, so that the timer never fires. */
  @Override
  public long restsUntilMs() {
    return restMs() > 0 ? heardAtMs + restMs() + 2 * Heartbeats.INTERVAL_MS : 0;
  }

  /** Returns the stream to the primary, or null. */
  @Nullable
  PeerLink link() {
    return scope.primaries().link(role.roles().primary());
  }

  boolean suspectsPrimary() {
    PeerLink link = link();
    boolean hasEnded = link == null
        ? receiver != null && role.time.since(linkedAtMs) > FailoverRole.RECONNECT_MS
        : link.identity().incarnation() != role.roles().value().getIncarnation();
    return hasEnded
        || latest.getResigns()
        || role.time.since(heardAtMs) > scope.timeoutMs() + restMs();
  }

  @Override
  public Optional<String> obstacle() {
    PeerLink link = link();
    if (link == null || !link.isReachable()) {
      return Optional.of(role.ofPrimary("is unreachable") + role.remedy());
    }
    if (!link.identity().hasRedisPort() && scope.settings().redis().port().isPresent()) {
      return Optional.of(role.ofPrimary("has no Redis port"));
    }
    return suspectsPrimary() && !latest.getResigns()
        ? Optional.of(role.ofPrimary("does not serve") + role.remedy())
        : Optional.empty();
  }

  /** Returns why the primary refuses commands, or the empty string. */
  String primaryFault() {
    return latest.getFault();
  }

  @Override
  public Redundancy redundancy() {
    // The primary may not have spoken yet, and one of release 0.5 lists no node as catching up.
    boolean isCatchingUp =
        !role.isStandby() && !latest.getIsIdle() && latest.getCandidatesCount() == 0;
    return new Redundancy(
        latest.getCandidatesList(),
        isCatchingUp ? List.of(scope.settings().nodeName()) : latest.getCatchingUpList(),
        latest.getIsStandbyAbsent());
  }

  /** Returns true if the primary works, and may have a node that can replace its standby. */
  boolean expectsNewStandby() {
    return obstacle().isEmpty()
        && (receiver == null || latest.getCandidatesCount() > 0 || latest.getCatchingUpCount() > 0);
  }
}
