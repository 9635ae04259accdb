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
 * <p>Invariant: the only other nodes that the voters may list, now or through a delayed proposal, are {@link #awaited} and {@link #replacement}. Replies wait for
 * both, and only a decision of the voters ends that. Every released reply is therefore on the disk of whichever node can be promoted.
 */
final class Leading implements FailoverState {
  /** Candidates get the commits of this interval together, which saves them most disk writes. */
  private static final long CANDIDATE_INTERVAL_MS = 50;

  private static final long MAX_CLIENTS_MS = 1_000;

  /** If the voters take longer to confirm a read, the primary dismisses its absent standby. */
  private static final long MAX_VERIFICATION_MS = 2_000;

  /** A move away from a full disk may take this long, and is not repeated sooner. */
  private static final long DISK_MOVE_MS = 30_000;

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

  /** The candidate that is to succeed the listed standby in one decision, so that some node can take over at all times. */
  private @Nullable NodeId replacement;

  private long awaitedLinkedAtMs;
  private boolean wasAwaitedLinked;

  /** Every later primary has the commits up to here. Candidates get no others, so their copies are prefixes of either survivor's. */
  private long confirmed;

  private @Nullable PlannedMove move;
  private long nextDiskMoveMs = Long.MIN_VALUE;
  private boolean canLeaveFullDisk;
  private boolean hasDiskMoveFailed;
  private boolean hasServed;
  private long discardable;
  private long verifiedProbe;
  private Redundancy redundancy = Redundancy.UNKNOWN;

  Leading(FailoverRole role) {
    this.role = role;
    this.scope = role.scope;
    this.recent = role.copy.recent;
    this.gate = new StandbyGate(role);
    this.followers = new Followers(role);
    this.firstSequence = recent.head().getSequence();
    this.sinceMs = role.time.nowMs();
    rolesChanged();
    startRecording();
  }

  void startRecording() {
    role.copy.record(role.term(), () -> role.invalidate("has lost a page that a commit needs"));
  }

  /** Adopts a decision within this epoch, which voids all earlier proposals. */
  void rolesChanged() {
    awaited = role.roles().standby();
    replacement = null;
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
    avoidFullDisks();
    followers.start(node -> node.equals(awaited) || node.equals(replacement), successor());
    releaseReplies();
    chooseStandby();
    if (move != null && !move.advance()) {
      move = null;
    }
    reviewRedundancy();
    feed();
    role.copy.setFollowerFull(followers.all().stream().anyMatch(this::preventsGrowth));
    hasServed = hasServed || obstacle().isEmpty();
  }

  /** A primary that has left a full disk can report before the node that replaces it as the standby. */
  private boolean preventsGrowth(CommitFeed feed) {
    return feed.isFull()
        && !(feed.report().getIsDiskFull() && role.time.since(sinceMs) < scope.timeoutMs());
  }

  /** If two nodes have disk space, they become the primary and the standby. Otherwise the roles stay, because clients need both to delete data. */
  private void avoidFullDisks() {
    boolean isFullHere = scope.engine().isDiskFull(role.function);
    boolean isAnyFull = isFullHere || followers.hasFullDisk();
    hasDiskMoveFailed &= isFullHere;
    // An outdated "can leave" admits only the writes until the next advance that finds a full disk.
    if (!isAnyFull && (canLeaveFullDisk || followers.all().size() < 2)) {
      return;
    }
    long withSpace = followers.all().stream().filter(CommitFeed::hasDiskSpace).count();
    canLeaveFullDisk = withSpace > 1 && !hasDiskMoveFailed;
    // Set in advance, because writes notice a full disk before this method does.
    role.copy.setCanLeaveFullDisk(canLeaveFullDisk);
    if (!isAnyFull) {
      return;
    }
    followers.all().forEach(feed -> feed.setExcludesFullDisk(!isFullHere && withSpace > 0));
    CommitFeed standby = followers.of(role.roles().standby());
    long nowMs = scope.host().nowMs();
    if (isFullHere
        && withSpace > 1
        && standby != null
        && move == null
        && nowMs >= nextDiskMoveMs
        && obstacle().isEmpty()) {
      nextDiskMoveMs = nowMs + DISK_MOVE_MS;
      startMove(standby.link, nextDiskMoveMs, this::diskMoveEnded);
    }
  }

  private void diskMoveEnded(String failure) {
    hasDiskMoveFailed = !failure.isEmpty();
    FailoverCore.LOG.warn(
        "this node's disk is nearly full, and the primary of function '{}' {}",
        role.function,
        hasDiskMoveFailed ? "cannot move: " + failure : "has moved");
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
      CommitFeed other = replacement == null ? standby : followers.of(replacement);
      if (other != null) {
        long saved = Math.min(standby.saved(), other.saved());
        confirmed = Math.max(confirmed, saved);
        if (isListed() || mayServeAlone()) {
          gate.release(
              saved, Math.min(standby.report().getProbe(), other.report().getProbe()));
        }
      }
    }
    if (!gate.isEmpty() && isStandbyAbsent()) {
      releaseReads();
    }
    gate.failOlderThan(TIMEOUTS_PER_REPLY * scope.timeoutMs());
  }

  /** The voters answer the probe in place of an absent standby, so a read does not cost that node its role. */
  private void releaseReads() {
    long probe = gate.probe();
    if (probe > verifiedProbe) {
      role.proposals.verify(() -> {
        verifiedProbe = Math.max(verifiedProbe, probe);
        role.advanceSoon();
      });
    }
    gate.release(confirmed, verifiedProbe);
  }

  private void chooseStandby() {
    if (awaited == null) {
      awaited = bestCandidate();
      awaitedLinkedAtMs = role.time.nowMs();
    } else if (replacement == null
        && isListed()
        && (move != null || standbyFault().isPresent())) {
      NodeId best = bestCandidate();
      replacement = best != null && shouldReplaceBy(best) ? best : null;
    }
    CommitFeed standby = followers.of(awaited);
    if (awaited != null && shouldDrop(standby)) {
      role.proposals.propose(role.roles().withoutStandby());
    } else if (replacement != null) {
      replaceBy(replacement);
    } else if (standby != null && !isListed() && standby.saved() >= confirmed) {
      role.proposals.propose(role.roles().withStandby(standby.link.identity()));
    }
  }

  private @Nullable NodeId bestCandidate() {
    return followers.candidates(awaited, confirmed).stream()
        .max(Comparator.comparing(feed -> feed.node().equals(successor())))
        .map(CommitFeed::node)
        .orElse(null);
  }

  private boolean shouldReplaceBy(NodeId candidate) {
    return standbyFault().isPresent() || candidate.equals(successor());
  }

  private void replaceBy(NodeId candidate) {
    CommitFeed feed = followers.of(candidate);
    if (feed == null
        || feed.fault().isPresent()
        || feed.needsScan()
        || !shouldReplaceBy(candidate)) {
      role.proposals.propose(role.roles().renewed());
    } else if (feed.saved() >= lastShown()) {
      role.proposals.propose(role.roles().withStandby(feed.link.identity()));
    }
  }

  /** Returns the last commit that a reply of this term or of an earlier one may have shown. */
  private long lastShown() {
    return Math.max(confirmed, firstSequence);
  }

  /** A failed standby stays listed until it is in the way, because it can still take over. */
  private boolean shouldDrop(@Nullable CommitFeed standby) {
    if (standby != null && standby.needsScan()) {
      return true;
    }
    if (standbyFault().isEmpty()) {
      return false;
    }
    if (!isListed() || (mayServeAlone() && gate.hasReplyOlderThan(MAX_VERIFICATION_MS))) {
      return true;
    }
    return replacement == null
        && ((mayServeAlone() && gate.needsCommitAfter(confirmed))
            || followers.all().stream().anyMatch(CommitFeed::isClosingScan));
  }

  /** Returns true if the function is served without the standby that the voters list. */
  private boolean isStandbyAbsent() {
    return mayServeAlone() && isListed() && standbyFault().isPresent();
  }

  /** The followers hear of a change at once, because it decides whether they may stop. */
  private void reviewRedundancy() {
    NodeId standby = role.roles().standby();
    List<String> candidates = followers.candidates(standby, lastShown()).stream()
        .map(CommitFeed::name)
        .toList();
    List<String> catchingUp = hasStandby() && !candidates.isEmpty()
        ? List.of()
        : followers.all().stream()
            .filter(feed -> !feed.node().equals(standby) && feed.isPromising())
            .map(CommitFeed::name)
            .filter(name -> !candidates.contains(name))
            .toList();
    Redundancy latest = new Redundancy(candidates, catchingUp, isStandbyAbsent());
    if (!latest.equals(redundancy)) {
      redundancy = latest;
      followers.all().forEach(CommitFeed::announce);
    }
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
    discardable = followers.discardable();
    role.copy.setDiscardable(discardable);
    for (CommitFeed feed : followers.all()) {
      if (feed.node().equals(awaited)) {
        boolean isUrgent = gate.hasReplyOlderThan(scope.timeoutMs());
        feed.send(isUrgent ? head : followers.paceOf(feed), gate.probe(), mayRest, this::header);
      } else if (feed.node().equals(replacement)) {
        CommitFeed standby = followers.of(awaited);
        long upTo = Math.max(lastShown(), standby == null ? 0 : standby.saved());
        feed.send(upTo, gate.probe(), mayRest, this::header);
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
        && replacement == null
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
        .setDiscardable(discardable)
        .addAllCandidates(redundancy.candidates())
        .addAllCatchingUp(redundancy.catchingUp())
        .setIsStandbyAbsent(redundancy.isStandbyAbsent())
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
          .filter(fault -> !mayServeAlone() || scope.arbiter().fault().isPresent())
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
  public Redundancy redundancy() {
    return redundancy;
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
