package io.miso.node.recovery;

import io.miso.grpc.node.v1.ReviewStatus;
import io.miso.grpc.replication.v1.Conclusion;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.HistoryMessage;
import io.miso.grpc.replication.v1.Introduction;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.Recollection;
import io.miso.grpc.replication.v1.ReviewAnswer;
import io.miso.grpc.replication.v1.ReviewPage;
import io.miso.grpc.replication.v1.UncheckedPeer;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.grpc.storage.v1.UncheckedMeeting;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The history check on one stream. Both nodes run it at the same time: each introduces its starts, learns what the other has of them, reviews its data if it may
 * have missed deletions, and concludes. No state crosses the stream before both have concluded. Only the actor of {@link RecoveryCore} calls it.
 */
final class HistoryCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCore.class);

  private static final long RECENT_ROLLBACK_MS = 10 * 60_000;

  /** This node's progress. The phases follow each other in this order, and only a review is optional. */
  enum Phase {
    INTRODUCING,
    REVIEWING,
    REVIEWED,
    CONCLUDING,
    CONCLUDED
  }

  final PeerIdentity neighbour;
  final StreamLink link;
  private final RecoveryCore core;
  private final RecoveryScope scope;
  private final History history;
  private final Dialogue dialogue;
  private final Conclusion.Builder conclusion = Conclusion.newBuilder();
  private Phase phase = Phase.INTRODUCING;
  private @Nullable Recollection recollection;
  private @Nullable Responder responder;
  private @Nullable Conclusion theirConclusion;
  private @Nullable Consumer<ReviewAnswer> whenAnswered;
  private @Nullable Runnable releaseTombstones;

  /** True if the review is due to this node's own past, rather than to the neighbour's. */
  private boolean isStale;

  private long valuesCompared;

  HistoryCheck(RecoveryCore core, RecoveryScope scope, PeerIdentity neighbour, StreamLink link) {
    this.core = core;
    this.scope = scope;
    this.history = scope.history();
    this.neighbour = neighbour;
    this.link = link;
    this.dialogue = new Dialogue(link, neighbour.uplink(), scope.settings().peers(), now());
  }

  Phase phase() {
    return phase;
  }

  /** Returns true if this check may yet delete data that other neighbours should not get. A child cannot make them wait. */
  boolean delaysOthers() {
    return isCatchingUp() && phase == Phase.REVIEWING;
  }

  /** Returns true if this node is behind a peer or its parent because of its own past. */
  boolean isCatchingUp() {
    return isStale && !RecoveryScope.isChild(neighbour);
  }

  /** Returns true if this node has just recovered from a peer or its parent, or if a restart may have cut short the audit after that. */
  boolean needsAudit() {
    // An incarnation is at least the time of its start in seconds.
    long rolledBackMs = TimeUnit.SECONDS.toMillis(history.lineage().stored().getRolledBackIn());
    boolean isRecent =
        rolledBackMs > 0 && Math.abs(scope.clock().millis() - rolledBackMs) < RECENT_ROLLBACK_MS;
    return (isStale || isRecent) && !RecoveryScope.isChild(neighbour);
  }

  /** Returns the progress of the review, if one is running. */
  Optional<ReviewStatus> reviewStatus() {
    return phase == Phase.REVIEWING
        ? Optional.of(ReviewStatus.newBuilder()
            .setNeighbour(neighbour.label())
            .setCompared(valuesCompared)
            .build())
        : Optional.empty();
  }

  boolean isComplete() {
    return phase == Phase.CONCLUDED && theirConclusion != null;
  }

  void begin() {
    Lineage lineage = history.lineage();
    dialogue.ask(
        HistoryMessage.newBuilder()
            .setIntroduction(Introduction.newBuilder()
                .addAllStarts(lineage.latestStarts())
                .addAllFormerIds(lineage.stored().getFormerIdsList())
                .setRolledBackIn(lineage.stored().getRolledBackIn())
                .setAsksConfirmation(history.awaitsConfirmationBy(neighbour.id()))),
        now());
  }

  void tick() {
    dialogue.tick(now());
    if (phase == Phase.REVIEWING) {
      // The first operations of a starting node wait for its neighbours, but not for a long review.
      scope.overlay().rowReceived().accept(neighbour);
    }
  }

  void take(PeerFrame frame) throws MalformedStateException {
    HistoryMessage message = frame.getHistory();
    if (!frame.hasHistory()) {
      // The neighbour replicates only after this node's conclusion, so its response was lost.
      if (phase == Phase.CONCLUDING && theirConclusion != null && !frame.hasHello()) {
        phase = Phase.CONCLUDED;
      }
    } else if (dialogue.accept(message, now())) {
      switch (message.getContentCase()) {
        case INTRODUCTION -> introduced(message.getIntroduction());
        case RECOLLECTION -> recollection = validated(message.getRecollection());
        case PAGE -> answer(message.getPage());
        case PAGE_ANSWER -> Objects.requireNonNull(whenAnswered).accept(message.getPageAnswer());
        case CONCLUSION -> {
          theirConclusion = message.getConclusion();
          dialogue.respond(HistoryMessage.newBuilder().setConcluded(true), now());
        }
        case CONCLUDED -> phase = Phase.CONCLUDED;
        case CONTENT_NOT_SET -> throw new AssertionError("a keepalive was accepted");
      }
      if (phase == Phase.INTRODUCING && recollection != null && responder != null) {
        compare(recollection, responder);
      }
    }
  }

  private static Recollection validated(Recollection theirs) throws MalformedStateException {
    if (theirs.getUncheckedCount() > UncheckedPeers.MAX
        || theirs.getUncheckedList().stream()
            .anyMatch(peer -> peer.getNodeId().size() != Responder.NODE_ID_BYTES
                || peer.getStartsCount() < 1
                || peer.getStartsCount() > Lineage.MAX_TOLD_STARTS)) {
      throw new MalformedStateException("a recollection has an invalid list of unchecked peers");
    }
    return theirs;
  }

  private void introduced(Introduction introduction) throws MalformedStateException {
    responder = new Responder(scope, neighbour, introduction);
    // A node that is offline for longer is removed, and reviews its own data.
    long sinceMs =
        scope.clock().millis() - scope.settings().peers().forgetAfter().toMillis();
    Recollection known = responder.recollection().toBuilder()
        .addAllUnchecked(history
            .unchecked()
            .since(sinceMs, peer -> !peer.equals(neighbour.id()) && core.isConnected(peer)))
        .build();
    Consumer<Boolean> respond = confirms -> dialogue.respond(
        HistoryMessage.newBuilder().setRecollection(known.toBuilder().setConfirms(confirms)),
        now());
    if (known.getConfirms()) {
      scope.durability().whenSafe(isSaved -> core.resume(this, () -> respond.accept(isSaved)));
    } else {
      respond.accept(false);
    }
  }

  private void answer(ReviewPage page) throws MalformedStateException {
    Responder introduced = responder;
    if (introduced == null) {
      throw new MalformedStateException("a review begins without an introduction");
    }
    if (releaseTombstones == null) {
      releaseTombstones = scope.replication().holdTombstones(neighbour.uplink());
    }
    core.offload(
        this,
        () -> introduced.answer(page),
        answer -> dialogue.respond(HistoryMessage.newBuilder().setPageAnswer(answer), now()));
  }

  private void compare(Recollection theirs, Responder introduced) {
    Lineage lineage = history.lineage();
    Map<Long, Grant> grants = grants(lineage);
    Coverage coverage = new Coverage(theirs, lineage, scope.scopeOf(neighbour), grants);
    if (!RecoveryScope.isChild(neighbour)
        && (coverage.isSuperseded() || theirs.getRowIncarnation() > history.incarnation())) {
      core.end(this, Frames.goodbye(Goodbye.Reason.NOT_READY, "the node takes a new id"));
      scope.changeId().run();
    } else if (hasMovedHere(lineage.stored(), theirs)) {
      core.refuse(
          this,
          "node '" + scope.settings().nodeName() + "' has the data of "
              + SiteNames.describe(lineage.stored().getFormerSite())
              + "; a node that moves to another site needs an empty data directory");
    } else if (RecoveryScope.isParent(neighbour)
        && coverage.isOnlyInherited()
        && core.awaitsOtherParent()) {
      core.end(
          this, Frames.goodbye(Goodbye.Reason.NOT_READY, "the node looks for a hub that knows it"));
    } else {
      noteHistory(coverage, theirs.getConfirms());
      noteIfUnchecked(theirs, introduced);
      Set<String> functions = functionsToReview(
          coverage,
          introduced.isReturning()
              || theirs.getWasRemoved()
              || (coverage.knowsPresentId() && comesFromUnknownHub(theirs, lineage)));
      phase = functions.isEmpty() ? Phase.REVIEWED : Phase.REVIEWING;
      if (phase == Phase.REVIEWING) {
        LOG.info(
            "this node may have missed deletions; reviewing the data of {} functions with {} before replication starts",
            functions.size(),
            neighbour);

        nextPage(new Review(scope, neighbour, coverage, grants, functions));
      }
    }
  }

  private Map<Long, Grant> grants(Lineage lineage) {
    Map<Long, Grant> grants = new LinkedHashMap<>();
    if (RecoveryScope.isParent(neighbour)) {
      lineage
          .stored()
          .getGrantsList()
          .forEach(used -> grants.put(used.getScope(), Grant.of(used.getGrant())));
    }
    grants.put(scope.scopeOf(neighbour), RecoveryScope.grantOf(neighbour));
    return grants;
  }

  /** The nodes of a renamed site know each other. A stranger that was in the site first shows that this node has moved. */
  private boolean hasMovedHere(OwnHistory own, Recollection theirs) {
    FunctionRow row = scope.directory().view().row(neighbour.id());
    return neighbour.uplink() == null
        && neighbour.durable()
        && !own.getFormerSite().isEmpty()
        && theirs.getInSiteSince() < own.getInSiteSince()
        && (row == null || row.getUnmetSinceMs() != 0)
        && theirs.getHistoriesList().stream()
            .allMatch(known -> known.getStartsCount() + known.getPositionsCount() == 0)
        && !scope.engine().table().functions().isEmpty();
  }

  /** A hub that has replaced this one with an empty disk has kept no tombstones for it. */
  private boolean comesFromUnknownHub(Recollection theirs, Lineage lineage) {
    if (theirs.getLastParent().size() != Responder.NODE_ID_BYTES) {
      return false;
    }
    NodeId hub = NodeId.of(theirs.getLastParent());
    return !lineage.hasHad(hub)
        && scope.directory().view().row(hub) == null
        && !scope.directory().view().isGone(hub);
  }

  private void noteHistory(Coverage coverage, boolean isConfirmed) {
    if (history.rolledBackBefore(coverage.forkedIn(), neighbour.uplink() != null)) {
      LOG.warn(
          "this node's data directory is an old copy: {} has later changes of it. The node fetches them, and keeps the writes that it has accepted since.",
          neighbour);
      history.restrain(scope.replication().table().primaries());
      if (RecoveryScope.isChild(neighbour)) {
        // The peers learn of the rollback in their next checks.
        core.recheck(other -> other.uplink() == null);
      } else {
        core.suspendReplication();
      }
    } else if (isConfirmed) {
      history.confirmedBy(neighbour.id());
    }
  }

  /** This node lacks the proofs for a peer that is older than its own data, unless they have met since. */
  private void noteIfUnchecked(Recollection theirs, Responder introduced) {
    OwnHistory own = history.lineage().stored();
    long intactSince = Math.max(own.getRolledBackIn(), own.getInSiteSince());
    boolean haveMet = introduced.ids().stream()
        .anyMatch(id -> history.neighbours().wasCheckedSince(id, own.getRolledBackIn()));
    if (neighbour.uplink() != null
        || !neighbour.durable()
        || haveMet
        || theirs.getInSiteSince() >= intactSince) {
      return;
    }
    UncheckedPeer peer = introduced.asUnchecked();
    UncheckedMeeting meeting = UncheckedMeeting.newBuilder()
        .setPeer(peer)
        .setIncarnation(history.incarnation())
        .setTimeMs(scope.clock().millis())
        .build();
    if (history.unchecked().add(meeting, intactSince)) {
      history.store();
      // A new node of a site meets its peers and its parent at about the same time.
      core.recheck(other -> RecoveryScope.isChild(other)
          || (RecoveryScope.isParent(other) && peer.getRolledBackIn() > 0));
    }
  }

  /** Returns the peers whose data the neighbour could not check. The check must be complete. */
  List<UncheckedPeer> theirUncheckedPeers() {
    return Objects.requireNonNull(recollection).getUncheckedList();
  }

  private Set<String> functionsToReview(Coverage coverage, boolean mayLackTombstones) {
    OwnHistory own = history.lineage().stored();
    // Without any position, the neighbour can still vouch for its own writes and its
    // acknowledgements.
    boolean needsAll = (RecoveryScope.isParent(neighbour) && own.getIsGrantUnreviewed())
        || coverage.knowsOnlySuccessor()
        || (own.getFormerIdsCount() > 0
            && !coverage.knowsPresentId()
            && (RecoveryScope.isParent(neighbour) || coverage.knowsFormerId()));
    Set<String> functions = new TreeSet<>(coverage.functions());
    Set<Long> narrowed = RecoveryScope.isParent(neighbour)
        ? history.narrowedScopes(Objects.requireNonNull(neighbour.uplink()))
        : Set.of();
    functions.removeIf(function -> coverage.isCurrent(function, own.getRolledBackIn(), narrowed));
    functions.forEach(function -> conclusion.putCovered(function, coverage.proven(function)));
    isStale = needsAll || !functions.isEmpty();
    Set<String> held = scope.engine().table().functions();
    if (needsAll || mayLackTombstones) {
      functions.addAll(held);
    }
    functions.removeIf(function ->
        !held.contains(function) || !RecoveryScope.grantOf(neighbour).covers(function));
    return functions;
  }

  private void nextPage(Review review) {
    core.offload(this, review::nextPage, next -> {
      if (next.isEmpty()) {
        reviewed(review);
      } else if (next.get().getValuesCount() == 0) {
        nextPage(review);
      } else {
        whenAnswered =
            answer -> core.deleteMissed(this, () -> review.judge(next.get(), answer), () -> {
              valuesCompared += next.get().getValuesCount();
              nextPage(review);
            });
        dialogue.ask(HistoryMessage.newBuilder().setPage(next.get()), now());
      }
    });
  }

  private void reviewed(Review review) {
    if (delaysOthers()) {
      core.awaitOtherPeers();
    }
    phase = Phase.REVIEWED;
    LOG.atLevel(review.valuesSetAside() + review.valuesKept() > 0 ? Level.WARN : Level.INFO)
        .log(
            "recovered the data with {}: set aside {} values that were deleted meanwhile ('miso set-aside' lists them), and kept {} that may include deleted writes",
            neighbour,
            review.valuesSetAside(),
            review.valuesKept());
    Grant grant = RecoveryScope.grantOf(neighbour);
    if (isStale && RecoveryScope.isChild(neighbour) && !grant.readable().equals(grant.writable())) {
      warnOfReadOnlyData();
    }
  }

  private void warnOfReadOnlyData() {
    if (new Authority(neighbour.uplink(), history.lineage(), scope.clock().millis())
        .coversReadOnlyKeys()) {
      LOG.warn(
          "this node learns from {} which read-only values were deleted, but accepts no other changes to them. Unless another node of this site has the changes since the backup, repeat them here; 'miso verify' shows the differences.",
          neighbour);
    } else {
      LOG.warn(
          "this node does not recover read-only data from {}, because it cannot verify that node's report of a rollback. 'miso set-aside' lists the deleted values as kept. If all nodes of this site did go back to an old copy, create the file miso.restored in the data directory and restart this node, which then sets those values aside. Repeat other changes here; 'miso verify' shows the differences.",
          neighbour);
    }
  }

  void conclude() {
    assert phase == Phase.REVIEWED : "a check concludes in phase " + phase;
    phase = Phase.CONCLUDING;
    OwnHistory own = history.lineage().stored();
    if (neighbour.uplink() == null && own.getDoubtsPeers()) {
      conclusion.setSiteRolledBackIn(own.getRolledBackIn());
    }
    dialogue.ask(HistoryMessage.newBuilder().setConclusion(conclusion), now());
  }

  /** Records a complete check. An interrupted one leaves its causes in place, so the next stream repeats it. */
  void record() {
    Objects.requireNonNull(responder).adopt(Objects.requireNonNull(theirConclusion));
    if (RecoveryScope.isParent(neighbour)) {
      history.checkedWithParent(neighbour.id());
    } else if (neighbour.uplink() == null) {
      history.siteRolledBackIn(theirConclusion.getSiteRolledBackIn());
    }
    history.witnessedBy(neighbour, node -> scope.directory().view().row(node) != null);
  }

  /** Returns the neighbour's identity with the nonce that it has introduced. */
  PeerIdentity checkedNeighbour() {
    return neighbour.withNonce(Objects.requireNonNull(responder).nonce());
  }

  /** Returns the action that releases the tombstones that were kept for the neighbour's review. */
  Optional<Runnable> tombstoneHold() {
    return Optional.ofNullable(releaseTombstones);
  }

  private long now() {
    return scope.clock().steadyMillis();
  }
}
