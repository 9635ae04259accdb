package io.miso.node.recovery;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriterParts;
import io.miso.grpc.replication.v1.Acknowledger;
import io.miso.grpc.replication.v1.LostPeriod;
import io.miso.grpc.replication.v1.MissingWriters;
import io.miso.grpc.replication.v1.ReviewAnswer;
import io.miso.grpc.replication.v1.ReviewPage;
import io.miso.grpc.replication.v1.ReviewedValue;
import io.miso.grpc.storage.v1.Delivery;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.ChangeReader;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the values of some functions with one neighbour, a page at a time, and sets aside the writes that were deleted there. Its methods use the disk, so they
 * run on a worker, one after the other.
 */
final class Review {
  static final int MAX_PAGE_VALUES = 1_000;
  static final int MAX_ACKNOWLEDGERS = 64;

  /** After this long, a change has passed from a node to the peers that have caught up with it. */
  private static final long SPREAD_MS = 60_000;

  /** Keeps a page within the smallest frame. The writes of further replicas stay. */
  private static final int MAX_WRITERS = 1_000;

  private static final long MAX_PAGE_BYTES = 32 * 1024;

  /** The states of a page are in memory together. */
  private static final long MAX_PAGE_WEIGHT = 4 << 20;

  private static final int MAX_CURSOR_WORK = 20_000;

  private final RecoveryScope scope;
  private final PeerIdentity neighbour;
  private final Coverage coverage;
  private final Map<Long, Grant> grants;
  private final Deque<String> functions;
  private final long maxPageBytes;
  private @Nullable ChangeReader reader;
  private String function = "";

  /** The function's acknowledgements by the neighbour and its peers. */
  private List<Delivery> deliveries = List.of();

  private long setAside;
  private long kept;

  Review(
      RecoveryScope scope,
      PeerIdentity neighbour,
      Coverage coverage,
      Map<Long, Grant> grants,
      Set<String> functions) {
    this.scope = scope;
    this.neighbour = neighbour;
    this.coverage = coverage;
    this.grants = grants;
    this.functions = new ArrayDeque<>(functions);
    this.functions.removeIf(scope.engine().table().ordered()::contains);
    SiteLink link = neighbour.uplink();
    this.maxPageBytes =
        link == null ? MAX_PAGE_BYTES : Math.min(MAX_PAGE_BYTES, link.terms().batchBytes());
  }

  long valuesSetAside() {
    return setAside;
  }

  long valuesKept() {
    return kept;
  }

  static CrdtKey keyOf(String function, ReviewedValue value) throws MalformedStateException {
    try {
      return new CrdtKey(
          new ObjectKey(function, value.getObjectId()),
          value.getName(),
          CrdtType.ofNumber(value.getType()));
    } catch (IllegalArgumentException invalid) {
      throw new MalformedStateException(invalid);
    }
  }

  /** Returns the next page, which may have no values, or nothing at the end. */
  Optional<ReviewPage> nextPage() {
    if (reader == null || reader.isDone()) {
      if (functions.isEmpty()) {
        return Optional.empty();
      }
      reader = new ChangeReader(open(functions.remove()), MAX_CURSOR_WORK);
    }
    ReviewPage.Builder page = ReviewPage.newBuilder().setFunction(function);
    deliveries.forEach(delivery -> page.addAcknowledgers(Acknowledger.newBuilder()
        .setNodeId(delivery.getNodeId())
        .setIncarnation(delivery.getIncarnation())));
    AtomicLong bytes = new AtomicLong();
    reader.read(MAX_PAGE_VALUES, MAX_PAGE_WEIGHT, (key, room) -> {
      CrdtHandle replica = neighbour.knows(key) ? scope.intactReplica(key) : null;
      Crdt<?> state = replica == null ? key.type().empty() : replica.durable().state();
      if (replica == null || !state.isLive()) {
        return 0;
      }
      ReviewedValue value = describe(key, state, mayBePurged(key, state, replica.number()));
      page.addValues(value);
      return bytes.addAndGet(value.getSerializedSize()) < maxPageBytes ? state.weight() : room;
    });
    return Optional.of(page.build());
  }

  private ChangeCursor open(String next) {
    function = next;
    deliveries = scope.history().neighbours().deliveries(next).stream()
        .filter(each -> grants.containsKey(each.getScope()))
        .filter(each -> each.getNodeId().equals(neighbour.id().toBytes())
            || each.getTimeMs() <= scope.clock().millis() - SPREAD_MS)
        .limit(MAX_ACKNOWLEDGERS)
        .toList();
    return ChangeCursor.of(
        scope.engine().table(),
        next,
        RecoveryScope.grantOf(neighbour).readable(),
        new ChangeCursor.Selection(ChangeNumbers.NONE, false),
        scope.clock().steadyMillis());
  }

  /** Returns true if a value may have expired on the neighbour, because its deadline has passed or the neighbour may lack its latest renewal. */
  private boolean mayBePurged(CrdtKey key, Crdt<?> state, long number) {
    return state.expires()
        && (!state.at(scope.clock().millis()).isLive()
            || number > coverage.covered(key, acknowledged(key), List.of()));
  }

  private static ReviewedValue describe(CrdtKey key, Crdt<?> state, boolean mayBePurged) {
    ReviewedValue.Builder value = ReviewedValue.newBuilder()
        .setObjectId(key.object().objectId())
        .setName(key.name())
        .setType(key.type().number());
    // A neighbour that has purged an expired value may get a later write before the renewed ones.
    CausalContext dots = mayBePurged ? CausalContext.empty() : state.context();
    WriterParts.writersOf(state).stream()
        .sorted()
        .limit(MAX_WRITERS)
        .forEach(
            writer -> value.addWriters(RightsCodec.encode(writer)).addLastDots(dots.max(writer)));
    return value.build();
  }

  /** Stores the deleted writes of the latest page, and returns the deltas that delete them on this node. */
  List<Incoming> judge(ReviewPage page, ReviewAnswer answer)
      throws MalformedStateException, IOException {
    Map<CrdtKey, ReviewRule.Finding> findings = findings(page, answer);
    // After the states were read, because a join ends the isolation before it changes one.
    Lineage lineage = scope.history().lineage();
    Authority authority =
        new Authority(neighbour.uplink(), lineage, scope.clock().millis());
    Map<CrdtKey, Crdt<?>> aside = new LinkedHashMap<>();
    List<Incoming> deletions = new ArrayList<>();
    findings.forEach((key, finding) -> {
      Set<ReplicaId> deleted = WriterParts.separable(
          finding.state(),
          authority.accepted(key, finding, ReviewRule.deletedWriters(finding, lineage)));
      if (!deleted.isEmpty()) {
        aside.put(
            key,
            WriterParts.writtenBy(finding.state(), deleted).at(scope.clock().millis()));
        deletions.add(new Incoming(key, WriterParts.deletionOf(finding.state(), deleted)));
      }
      if (WriterParts.writersOf(finding.state().at(scope.clock().millis())).stream()
          .anyMatch(writer -> finding.missing().contains(writer)
              && !deleted.contains(writer)
              && isOld(key, writer, finding, lineage, answer.getRolledBackIn()))) {
        scope.setAside().noteKept(key);
        kept++;
      }
    });
    aside.values().removeIf(part -> !part.isLive());
    if (!aside.isEmpty()) {
      scope.setAside().add(lineage.id(), aside);
      setAside += aside.size();
    }
    return deletions;
  }

  private Map<CrdtKey, ReviewRule.Finding> findings(ReviewPage page, ReviewAnswer answer)
      throws MalformedStateException {
    Map<CrdtKey, ReviewRule.Finding> findings = new LinkedHashMap<>();
    if (answer.getValuesCount() > page.getValuesCount()) {
      throw new MalformedStateException("the answer to a review has more values than its page");
    }
    if (answer.getLostCount() > History.MAX_LOST_PERIODS) {
      throw new MalformedStateException("the answer to a review has too many lost periods");
    }
    List<Delivery> vouched = new ArrayList<>();
    for (int index : Set.copyOf(answer.getVouchedList())) {
      vouched.add(element(deliveries, index));
    }
    for (MissingWriters each : answer.getValuesList()) {
      ReviewedValue value = element(page.getValuesList(), each.getValue());
      CrdtKey key = keyOf(function, value);
      CrdtHandle replica = scope.intactReplica(key);
      if (replica == null) {
        continue;
      }
      // The state first, because a commit sets the number before the state.
      Crdt<?> state = replica.durable().state();
      // An expired value needs no deletion, unless its deadline would also apply to its successor.
      if (each.getIsLive() || state.at(scope.clock().millis()).isLive()) {
        List<Delivery> delivered = vouched.stream()
            .filter(one -> Objects.requireNonNull(grants.get(one.getScope())).mayRead(key))
            .toList();
        findings.put(
            key,
            new ReviewRule.Finding(
                state,
                replica.number(),
                coverage.covered(key, acknowledged(key), each.getSharedSinceList()),
                delivered,
                writers(value, each.getMissingList()),
                writers(value, each.getAuthoredList()),
                unsent(key, state, answer),
                tombstone(key, each)));
      }
    }
    return findings;
  }

  private Stream<Delivery> deliveriesOf(CrdtKey key) {
    return deliveries.stream()
        .filter(each -> Objects.requireNonNull(grants.get(each.getScope())).mayRead(key));
  }

  /** Returns a number up to which some node has acknowledged a key. */
  private long acknowledged(CrdtKey key) {
    return deliveriesOf(key).mapToLong(Delivery::getCovered).max().orElse(ChangeNumbers.NONE);
  }

  /** A site does not send read-only keys. The parent has had only the writes that came from it, and may have lost some of those. */
  private Set<ReplicaId> unsent(CrdtKey key, Crdt<?> state, ReviewAnswer answer) {
    if (!RecoveryScope.isParent(neighbour)
        || grants.values().stream().allMatch(grant -> grant.mayWrite(key) || !grant.mayRead(key))) {
      return Set.of();
    }
    FunctionView site = scope.directory().view();
    return WriterParts.writersOf(state).stream()
        .filter(writer -> {
          NodeId node = new NodeId(writer.nodeHigh(), writer.nodeLow());
          return site.row(node) != null
              || site.isGone(node)
              || mayHaveLost(answer, node, state.writeTimes().get(writer));
        })
        .collect(Collectors.toSet());
  }

  private boolean mayHaveLost(ReviewAnswer answer, NodeId writer, long timeMs) {
    if (timeMs < TimeUnit.SECONDS.toMillis(answer.getSiteRolledBackIn())) {
      return true;
    }
    long ofDisk = Math.max(answer.getRolledBackIn(), answer.getInSiteSince());
    long intactSince =
        answer.getIntactSince() == 0 ? ofDisk : Math.min(ofDisk, answer.getIntactSince());
    if (timeMs >= TimeUnit.SECONDS.toMillis(intactSince)) {
      return false;
    }
    List<LostPeriod> lost = answer.getLostList();
    // An earlier release may have added a rollback without its period.
    boolean knowsPeriods = !lost.isEmpty()
        && lost.get(lost.size() - 1).getUntilMs()
            == TimeUnit.SECONDS.toMillis(answer.getRolledBackIn());
    long arrivalMs = writer.equals(neighbour.id()) ? timeMs : timeMs + SPREAD_MS;
    return !knowsPeriods
        || timeMs < TimeUnit.SECONDS.toMillis(answer.getInSiteSince())
        || lost.stream()
            .anyMatch(period -> arrivalMs >= period.getFromMs() && timeMs < period.getUntilMs());
  }

  /** Estimates whether the neighbour has had some writes of a replica. Only the report depends on this. */
  private boolean isOld(
      CrdtKey key,
      ReplicaId writer,
      ReviewRule.Finding finding,
      Lineage lineage,
      long theirRollback) {
    if (finding.number() <= finding.covered()
        || finding.authored().contains(writer)
        || finding.tombstone().replicas().contains(writer)) {
      return true;
    }
    List<Delivery> likely = deliveriesOf(key)
        .filter(each -> finding.deliveries().contains(each)
            || (each.getNodeId().equals(neighbour.id().toBytes())
                && each.getIncarnation() >= theirRollback))
        .toList();
    if (likely.isEmpty() && finding.covered() == ChangeNumbers.NONE) {
      // Another node of this site may have delivered it.
      return RecoveryScope.isParent(neighbour) && !lineage.isOwn(writer);
    }
    OwnHistory own = theirRollback < lineage.stored().getRolledBackIn()
        ? lineage.stored()
        : OwnHistory.getDefaultInstance();
    if (lineage.isOwn(writer)) {
      return writer.birth()
          <= likely.stream().mapToLong(Delivery::getGeneration).max().orElse(own.getRetiredUpTo());
    }
    // An incarnation is at least the time of its start in seconds.
    return finding.state().writeTimes().get(writer)
        <= likely.stream()
            .mapToLong(Delivery::getTimeMs)
            .max()
            .orElse(TimeUnit.SECONDS.toMillis(own.getRolledBackIn()));
  }

  private static Crdt<?> tombstone(CrdtKey key, MissingWriters answer)
      throws MalformedStateException {
    Crdt<?> tombstone = answer.hasTombstone()
        ? StateCodec.decode(answer.getTombstone())
        : key.type().empty();
    if (tombstone.type() != key.type()) {
      throw new MalformedStateException("the answer to a review has a tombstone of another type");
    }
    return tombstone;
  }

  private static Set<ReplicaId> writers(ReviewedValue value, List<Integer> indexes)
      throws MalformedStateException {
    Set<ReplicaId> writers = new HashSet<>();
    for (int index : indexes) {
      writers.add(RightsCodec.decode(element(value.getWritersList(), index)));
    }
    return writers;
  }

  private static <T> T element(List<T> list, int index) throws MalformedStateException {
    if (index < 0 || index >= list.size()) {
      throw new MalformedStateException("the answer to a review has an index that is out of range");
    }
    return list.get(index);
  }
}
