package io.miso.node.recovery;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.DotRange;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Acknowledger;
import io.miso.grpc.replication.v1.Conclusion;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Introduction;
import io.miso.grpc.replication.v1.KnownHistory;
import io.miso.grpc.replication.v1.KnownPosition;
import io.miso.grpc.replication.v1.MissingWriters;
import io.miso.grpc.replication.v1.Recollection;
import io.miso.grpc.replication.v1.ReviewAnswer;
import io.miso.grpc.replication.v1.ReviewPage;
import io.miso.grpc.replication.v1.ReviewedValue;
import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.replication.v1.UncheckedPeer;
import io.miso.grpc.storage.v1.AbandonedHistory;
import io.miso.grpc.storage.v1.UsedGrant;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.site.Grant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Answers the requests of one neighbour's history check. It reveals nothing outside the neighbour's grant. */
final class Responder {
  /** Allows for the tags around a position. */
  private static final int POSITION_OVERHEAD = 8;

  /** Keeps an answer within the smallest frame. */
  private static final long MAX_TOMBSTONE_BYTES = 32 * 1024;

  private static final long MAX_TOMBSTONE_WEIGHT = 32 * MAX_TOMBSTONE_BYTES;

  /** The clones of one node all name its id as a former one. */
  private static final int MAX_SUCCESSORS = 8;

  static final int NODE_ID_BYTES = 16;

  private final RecoveryScope scope;
  private final PeerIdentity neighbour;
  private final Introduction introduction;
  private final Grant grant;

  /** The earlier grants of the uplink to the parent by scope, latest first. */
  private final Map<Long, Grant> earlierGrants = new LinkedHashMap<>();

  /** The recollection holds only for functions whose positions have not been discarded since. */
  private final long token;

  private final Recollection recollection;

  Responder(RecoveryScope scope, PeerIdentity neighbour, Introduction introduction)
      throws MalformedStateException {
    if (introduction.getStartsCount() < 1
        || introduction.getStartsCount() > Lineage.MAX_TOLD_STARTS
        || introduction.getFormerIdsCount() > History.MAX_FORMER_IDS
        || introduction.getFormerIdsList().stream().anyMatch(id -> id.size() != NODE_ID_BYTES)) {
      throw new MalformedStateException("an introduction has an invalid list of starts or ids");
    }
    this.scope = scope;
    this.neighbour = neighbour;
    this.introduction = introduction;
    this.grant = RecoveryScope.grantOf(neighbour);
    List<UsedGrant> used = RecoveryScope.isParent(neighbour)
        ? scope.history().lineage().stored().getGrantsList()
        : List.of();
    for (int i = used.size() - 2; i >= 0; i--) {
      earlierGrants.put(used.get(i).getScope(), Grant.of(used.get(i).getGrant()));
    }
    this.token = scope.positions().nextToken();
    this.recollection = recollect();
  }

  /** A confirmation may be sent only after the next commit. */
  Recollection recollection() {
    return recollection;
  }

  /** Returns the neighbour's present id, and then its former ones. */
  List<NodeId> ids() {
    return Stream.concat(
            Stream.of(neighbour.id()), introduction.getFormerIdsList().stream().map(NodeId::of))
        .toList();
  }

  /** Returns the neighbour's history as it has introduced it. */
  UncheckedPeer asUnchecked() {
    return UncheckedPeer.newBuilder()
        .setNodeId(neighbour.id().toBytes())
        .addAllStarts(introduction.getStartsList())
        .setRolledBackIn(introduction.getRolledBackIn())
        .build();
  }

  /** Returns the nonce of the neighbour's present start. */
  long nonce() {
    return introduction.getStarts(introduction.getStartsCount() - 1).getNonce();
  }

  private Recollection recollect() {
    Lineage lineage = scope.history().lineageFor(neighbour);
    FunctionView view = scope.directory().view();
    FunctionRow row = neighbour.uplink() == null ? view.row(neighbour.id()) : null;
    Recollection.Builder known = Recollection.newBuilder()
        .setInSiteSince(lineage.stored().getInSiteSince())
        .setRowIncarnation(row == null ? 0 : row.getIncarnation());
    if (RecoveryScope.isParent(neighbour)) {
      known
          .setLastParent(lineage.stored().getLastParent())
          .setWasRemoved(scope.history().neighbours().wasRemoved(neighbour.id()));
    }
    if (introduction.getAsksConfirmation()
        && !view.isGone(neighbour.id())
        && scope.history().neighbours().confirm(neighbour.id(), introduction.getStartsList())) {
      known.setConfirms(true);
      scope.history().store();
    }
    List<NodeId> ids = ids();
    ids.forEach(id -> known
        .addHistoriesBuilder()
        .setNodeId(id.toBytes())
        .addAllStarts(startsOf(id))
        .addAllPositions(positionsIn(id)));
    if (neighbour.uplink() == null
        && known.getHistories(0).getStartsCount() == 0
        && ids.stream().anyMatch(lineage::hasHad)) {
      known
          .addHistoriesBuilder()
          .addAllStarts(lineage.latestStarts())
          .addAllPositions(ownPositions(lineage));
    }
    return withinFrame(
        known,
        Stream.concat(ids.stream().flatMap(id -> abandonedBy(id, lineage)), ofSuccessors())
            .toList());
  }

  /** The neighbour may be on a backup from before it took a new id. */
  private Stream<KnownHistory> ofSuccessors() {
    Neighbours neighbours = scope.history().neighbours();
    long ofStream = scope.scopeOf(neighbour);
    return neighbours.successors(neighbour.id()).stream()
        .limit(MAX_SUCCESSORS)
        .map(id -> KnownHistory.newBuilder()
            .setNodeId(id.toBytes())
            .addAllStarts(neighbours.starts(id))
            .addAllPositions(positionsIn(id).stream()
                .filter(position -> position.getScope() == ofStream)
                .toList())
            .build())
        .filter(history -> history.getPositionsCount() > 0);
  }

  /** Returns the positions from before a node's rollbacks, if it has changed its history again. Like others, they end if this node drops data. */
  private Stream<KnownHistory> abandonedBy(NodeId id, Lineage lineage) {
    if (hasLatest(scope.history().neighbours().starts(id))) {
      return Stream.empty();
    }
    return scope.history().neighbours().abandoned(id).stream()
        .filter(each -> each.getIncarnation() >= lineage.stored().getRolledBackIn())
        .map(each -> each.getHistory().toBuilder()
            .clearPositions()
            .addAllPositions(each.getHistory().getPositionsList().stream()
                .filter(position -> grant.covers(position.getFunction())
                    && !lineage.hasDroppedSince(position.getFunction(), each.getIncarnation()))
                .toList())
            .build());
  }

  private boolean hasLatest(List<StartMark> known) {
    return !known.isEmpty() && introduction.getStartsList().contains(known.get(known.size() - 1));
  }

  /** A neighbour needs the older starts only if it lacks the latest. */
  private List<StartMark> startsOf(NodeId id) {
    List<StartMark> known = scope.history().neighbours().starts(id);
    return hasLatest(known) ? known.subList(known.size() - 1, known.size()) : known;
  }

  /** Without a position, the neighbour keeps its data. */
  private Recollection withinFrame(Recollection.Builder known, List<KnownHistory> abandoned) {
    long room = neighbour.maxFrameBytes() / 2;
    for (KnownHistory.Builder history : known.getHistoriesBuilderList()) {
      List<KnownPosition> all = List.copyOf(history.getPositionsList());
      history.clearPositions();
      for (KnownPosition position : all) {
        room -= position.getSerializedSize() + POSITION_OVERHEAD;
        if (room >= 0) {
          history.addPositions(position);
        }
      }
    }
    for (KnownHistory history : abandoned) {
      room -= history.getSerializedSize() + POSITION_OVERHEAD;
      if (room >= 0) {
        known.addAbandoned(history);
      }
    }
    return known.build();
  }

  private List<KnownPosition> positionsIn(NodeId id) {
    List<KnownPosition> found = new ArrayList<>();
    for (String function : scope.positions().functions()) {
      for (Positions.Entry entry : scope.positions().in(function, id)) {
        if (grant.covers(function)) {
          found.add(KnownPosition.newBuilder()
              .setFunction(function)
              .setScope(entry.origin().scope())
              .setEpoch(entry.position().epoch())
              .setCovered(entry.position().covered())
              .setDropped(entry.position().dropped())
              .setNonce(entry.position().nonce())
              .build());
        }
      }
    }
    return found;
  }

  /** One of the two directories is a copy of the other. This node has had all commits of its own log. */
  private List<KnownPosition> ownPositions(Lineage lineage) {
    Set<String> functions = scope.positions().functions();
    functions.addAll(scope.engine().table().functions());
    long copiedIn = introduction.getStartsList().stream()
        .filter(lineage::isShared)
        .mapToLong(StartMark::getIncarnation)
        .max()
        .orElse(1);
    return functions.stream()
        .filter(function -> !lineage.hasDroppedSince(function, copiedIn))
        .map(function -> KnownPosition.newBuilder()
            .setFunction(function)
            .setEpoch(scope.history().incarnation())
            .setCovered(scope.durability().lastNumber())
            .build())
        .toList();
  }

  /** Returns true if this node knows the neighbour only under a former id. The neighbour may then have removed this node too, and dropped tombstones without it. */
  boolean isReturning() {
    List<KnownHistory> histories = recollection.getHistoriesList();
    return histories.get(0).getStartsCount() == 0
        && histories.stream()
            .skip(1)
            .anyMatch(former -> former.getStartsCount() + former.getPositionsCount() > 0);
  }

  /** Looks up the writers of a page. Runs on a worker, because it reads the disk. */
  ReviewAnswer answer(ReviewPage page) throws MalformedStateException {
    if (page.getValuesCount() > Review.MAX_PAGE_VALUES) {
      throw new MalformedStateException(
          "a page of a review has more than " + Review.MAX_PAGE_VALUES + " values");
    }
    String function = page.getFunction();
    Lineage lineage = scope.history().lineageFor(neighbour);
    ReviewAnswer.Builder answer = ReviewAnswer.newBuilder()
        .setRolledBackIn(lineage.stored().getRolledBackIn())
        .setInSiteSince(lineage.stored().getInSiteSince())
        .setIntactSince(scope.history().intactSince(function))
        .setSiteRolledBackIn(lineage.stored().getSiteRolledBackIn());
    if (!lineage.hasDroppedSince(function, 1)) {
      answer.addAllLost(lineage.stored().getLostList());
    }
    for (int i = 0; i < Math.min(page.getAcknowledgersCount(), Review.MAX_ACKNOWLEDGERS); i++) {
      if (vouchesFor(page.getAcknowledgers(i), function, lineage)) {
        answer.addVouched(i);
      }
    }
    long room = MAX_TOMBSTONE_BYTES;
    for (int i = 0; i < page.getValuesCount(); i++) {
      MissingWriters.Builder missing = lookUp(function, page.getValues(i), lineage);
      if (missing.getMissingCount() > 0) {
        room -= missing.getTombstone().getSerializedSize();
        answer.addValues((room >= 0 ? missing : missing.clearTombstone()).setValue(i));
      }
    }
    // After the reads, so that no replica that was dropped meanwhile counts as deleted.
    return scope.positions().isDiscardedSince(function, token)
            || scope.durability().isIncomplete()
        ? ReviewAnswer.getDefaultInstance()
        : answer.build();
  }

  /** Returns true for a start of this node that has lost nothing, and, to a child, for the running process of a hub with which this node has caught up. */
  private boolean vouchesFor(Acknowledger acknowledger, String function, Lineage lineage)
      throws MalformedStateException {
    if (acknowledger.getNodeId().size() != NODE_ID_BYTES) {
      throw new MalformedStateException("a review has an invalid node id");
    }
    NodeId node = NodeId.of(acknowledger.getNodeId());
    if (node.equals(lineage.id())) {
      return lineage.retains(function, acknowledger.getIncarnation());
    }
    PeerIdentity peer = scope.replication().table().identity(node);
    // A peer may have handed the data over, but only to another holder in this site.
    return RecoveryScope.isChild(neighbour)
        && peer != null
        && peer.incarnation() == acknowledger.getIncarnation()
        && isCaughtUp(node, function)
        && scope.directory().view().holdingPeers(function).stream()
            .allMatch(holder -> isCaughtUp(holder, function));
  }

  private boolean isCaughtUp(NodeId peer, String function) {
    FetchTarget target = scope.replication().table().fetchTarget(peer);
    return target != null
        && target.isCaughtUp(function)
        && scope.directory().topology().connections().reaches(peer);
  }

  private MissingWriters.Builder lookUp(String function, ReviewedValue value, Lineage lineage)
      throws MalformedStateException {
    CrdtKey key = Review.keyOf(function, value);
    if (!grant.mayRead(key)) {
      throw new MalformedStateException("a review covers objects outside the uplink's grant");
    }
    CrdtHandle replica;
    try {
      replica = scope.engine().table().get(key);
    } catch (DamagedReplicaException damage) {
      // The lost state may have had any writer.
      return MissingWriters.newBuilder();
    }
    Crdt<?> state = replica == null ? key.type().empty() : replica.published().state();
    // Replication will not deliver the tombstone of a read-only key.
    boolean withholdsTombstone = !state.isLive()
        && !state.replicas().isEmpty()
        && neighbour.uplink() != null
        && !neighbour.uplink().maySend(key);
    Set<ReplicaId> known = withholdsTombstone ? Set.of() : state.replicas();
    MissingWriters.Builder result = MissingWriters.newBuilder().setIsLive(state.isLive());
    for (int i = 0; i < value.getWritersCount(); i++) {
      ReplicaId writer = RightsCodec.decode(value.getWriters(i));
      long lastDot = i < value.getLastDotsCount() ? value.getLastDots(i) : 0;
      if (!known.contains(writer) || lacksDotsUpTo(state, writer, lastDot)) {
        result.addMissing(i);
        if (lineage.isAuthor(function, writer)) {
          result.addAuthored(i);
        }
      }
    }
    if (withholdsTombstone) {
      // The resets of a large collection would not fit into the answer.
      if (state.weight() <= MAX_TOMBSTONE_WEIGHT) {
        result.setTombstone(StateCodec.encode(state));
      }
    } else if (result.getMissingCount() > 0) {
      scope
          .engine()
          .droppedTombstones()
          .tombstone(key)
          .map(StateCodec::encode)
          .ifPresent(result::setTombstone);
    }
    earlierGrants.entrySet().stream()
        .takeWhile(each -> each.getValue().mayRead(key))
        .forEach(each -> result.addSharedSince(each.getKey()));
    return result;
  }

  /** A writer that still has a tombstone continues its id, so a node that has dropped the tombstone knows that id again, but only its later dots. */
  private static boolean lacksDotsUpTo(Crdt<?> state, ReplicaId writer, long last) {
    return last > 0
        && CausalContext.of(new DotRange(writer, 1, last))
            .intersect(state.context())
            .isEmpty();
  }

  /** Adopts the neighbour's history, once both nodes have finished their reviews. */
  void adopt(Conclusion conclusion) {
    keepLoweredPositions(conclusion);
    Positions.Origin origin = new Positions.Origin(neighbour.id(), scope.scopeOf(neighbour));
    recollection.getHistoriesList().stream()
        .flatMap(history -> history.getPositionsList().stream())
        .map(KnownPosition::getFunction)
        .filter(conclusion::containsCovered)
        .distinct()
        .forEach(function -> scope
            .positions()
            .replace(
                function,
                token,
                origin,
                new Position(
                    neighbour.incarnation(),
                    0,
                    conclusion.getCoveredOrThrow(function),
                    droppedBy(function),
                    nonce())));
    scope
        .history()
        .neighbours()
        .checked(
            neighbour.id(),
            introduction,
            RecoveryScope.isChild(neighbour) ? Lineage.MAX_TOLD_STARTS : Neighbours.MAX_STARTS,
            scope.history().incarnation());
    scope.history().store();
  }

  /** The neighbour may yet restore a later backup of the history that it has abandoned. */
  private void keepLoweredPositions(Conclusion conclusion) {
    KnownHistory known = recollection.getHistories(0);
    List<KnownPosition> lowered = known.getPositionsList().stream()
        .filter(each ->
            each.getCovered() > conclusion.getCoveredOrDefault(each.getFunction(), Long.MAX_VALUE))
        .toList();
    if (!lowered.isEmpty()) {
      scope
          .history()
          .neighbours()
          .addAbandoned(AbandonedHistory.newBuilder()
              .setHistory(known.toBuilder().clearPositions().addAllPositions(lowered))
              .setIncarnation(scope.history().incarnation())
              .build());
    }
  }

  private long droppedBy(String function) {
    return recollection.getHistoriesList().stream()
        .flatMap(history -> history.getPositionsList().stream())
        .filter(position -> position.getFunction().equals(function))
        .mapToLong(KnownPosition::getDropped)
        .max()
        .orElse(0);
  }
}
