package io.miso.node.recovery;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.KnownPosition;
import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.storage.v1.LogEpoch;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.grpc.storage.v1.OwnHistoryOrBuilder;
import io.miso.grpc.storage.v1.OwnStart;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A snapshot of a {@link History}. It compares the history with a neighbour's knowledge, and relates replica ids to starts. Immutable. */
final class Lineage {
  /** The starts that a node tells its neighbours. */
  static final int MAX_TOLD_STARTS = 8;

  /**
   * The commits that a neighbour's position has in common with this directory.
   *
   * @param covered the neighbour has had everything that this directory had at that number
   * @param isProven false if that assumes that the neighbour's version descends from this one
   * @param forkedIn the first start of this directory that lacks some of the position's commits; 0 if none does
   */
  record Overlap(long covered, boolean isProven, long forkedIn) {
    static final Overlap NONE = new Overlap(ChangeNumbers.NONE, true, 0);
  }

  /**
   * The latest starts, in which the node has written only under fresh ids and has joined nothing.
   *
   * @param after the last commit before them; every older replica id is unchanged since
   * @param generationsAfter their replica ids have higher generations
   */
  record Isolation(long after, long generationsAfter) {}

  private final Births.Given issued;
  private final OwnHistory own;
  private final Set<NodeId> ids = new LinkedHashSet<>();
  private final NavigableMap<Long, StartMark> starts = new TreeMap<>();
  private final Map<Long, OwnStart> details = new HashMap<>();

  Lineage(Births.Given issued, List<LogEpoch> epochs, OwnHistory own) {
    this.issued = issued;
    this.own = own;
    ids.add(issued.node());
    own.getFormerIdsList().forEach(id -> ids.add(NodeId.of(id)));
    own.getStartsList().forEach(start -> details.put(start.getIncarnation(), start));
    for (LogEpoch epoch : epochs) {
      long incarnation = epoch.getIncarnation();
      starts.put(
          incarnation,
          StartMark.newBuilder()
              .setIncarnation(incarnation)
              .setAfter(epoch.getAfter())
              .setNonce(generationsAfter(incarnation))
              .build());
    }
  }

  OwnHistory stored() {
    return own;
  }

  NodeId id() {
    return issued.node();
  }

  /** Returns true for the present id and the former ones. */
  boolean hasHad(NodeId id) {
    return ids.contains(id);
  }

  boolean isOwn(ReplicaId replica) {
    return hasHad(new NodeId(replica.nodeHigh(), replica.nodeLow()));
  }

  /** Returns the generation above which a start has issued its replica ids, or 0 if that is unknown. */
  long generationsAfter(long incarnation) {
    return details.getOrDefault(incarnation, OwnStart.getDefaultInstance()).getGenerationsAfter();
  }

  StartMark presentStart() {
    return starts.lastEntry().getValue();
  }

  List<StartMark> latestStarts() {
    return starts.values().stream()
        .skip(Math.max(0, starts.size() - MAX_TOLD_STARTS))
        .toList();
  }

  /** Returns true if this directory has everything of a function that it had during a start, unless that was deleted or has expired. */
  boolean retains(String function, long incarnation) {
    OwnStart start = details.get(incarnation);
    return start != null
        && (incarnation == starts.lastKey() || start.hasLastGeneration())
        && incarnation >= own.getRolledBackIn()
        && !hasDroppedSince(function, incarnation);
  }

  boolean hasDroppedSince(String function, long incarnation) {
    return hasDroppedSince(own, function, incarnation);
  }

  static boolean hasDroppedSince(OwnHistoryOrBuilder own, String function, long incarnation) {
    return Math.max(own.getAllDroppedIn(), own.getDroppedInOrDefault(function, 0)) >= incarnation;
  }

  /** Returns true if this directory has had all writes under a replica id, because it made them. Another copy may have continued the replica ids of a former node id. */
  boolean isAuthor(String function, ReplicaId replica) {
    return id().equals(new NodeId(replica.nodeHigh(), replica.nodeLow()))
        && own.getStartsList().stream()
            .anyMatch(start -> replica.birth() > start.getGenerationsAfter()
                && replica.birth()
                    <= (start.hasLastGeneration() ? start.getLastGeneration() : issued.last())
                && retains(function, start.getIncarnation()));
  }

  /** Returns the shortest isolation that began no later than a commit. */
  Optional<Isolation> isolation(long commit) {
    for (StartMark start : starts.descendingMap().values()) {
      OwnStart detail = details.get(start.getIncarnation());
      if (detail == null || detail.getWasConnected()) {
        break;
      }
      if (start.getAfter() <= commit) {
        return Optional.of(new Isolation(start.getAfter(), detail.getGenerationsAfter()));
      }
    }
    return Optional.empty();
  }

  /** Returns true if a neighbour knows a start under this node's id that hides the present one, because its incarnation is not lower. */
  boolean isSupersededBy(List<StartMark> known) {
    return known.stream()
        .anyMatch(start -> start.getIncarnation() >= starts.lastKey() && !isShared(start));
  }

  /** Returns true if a position shows that a twin of the present start replicates through another node. */
  boolean isSupersededBy(KnownPosition position) {
    return position.getEpoch() == starts.lastKey() && isOfTwin(position);
  }

  /** Like {@link Overlap#forkedIn}, for the starts that a neighbour knows. */
  long forkedIn(List<StartMark> known) {
    return known.isEmpty()
        ? 0
        : overlap(known.get(known.size() - 1).getIncarnation(), ChangeNumbers.NONE, known)
            .forkedIn();
  }

  /**
   * Compares a neighbour's position with this directory.
   *
   * @param known the starts that the neighbour was told, oldest first. It may have inherited a position in a later one.
   */
  Overlap overlap(long epoch, long covered, List<StartMark> known) {
    Optional<StartMark> told =
        known.stream().filter(start -> start.getIncarnation() == epoch).findAny();
    if (told.map(this::isShared).orElse(starts.containsKey(epoch))) {
      return new Overlap(
          Math.min(covered, endOf(epoch)), true, covered > endOf(epoch) ? startAfter(epoch) : 0);
    }
    if (epoch < starts.firstKey()) {
      return Overlap.NONE;
    }
    for (int i = told.map(known::indexOf).orElse(0); i > 0; i--) {
      if (isShared(known.get(i - 1))) {
        long common = known.get(i - 1).getIncarnation();
        return new Overlap(
            Math.min(covered, Math.min(endOf(common), known.get(i).getAfter())),
            true,
            startAfter(common));
      }
    }
    return assumedOverlap(epoch, covered, known);
  }

  /** Like the other form, but also recognizes an inherited position in the log of a twin. */
  Overlap overlap(KnownPosition position, List<StartMark> known) {
    long epoch = position.getEpoch();
    if (!isOfTwin(position)) {
      return overlap(epoch, position.getCovered(), known);
    }
    List<StartMark> others = known.stream()
        .filter(start -> start.getIncarnation() != epoch || start.getNonce() == position.getNonce())
        .toList();
    return others.stream().anyMatch(start -> start.getIncarnation() == epoch)
        ? overlap(epoch, position.getCovered(), others)
        : assumedOverlap(epoch, position.getCovered(), others);
  }

  /** A twin is another copy of the directory that started with the same incarnation. */
  private boolean isOfTwin(KnownPosition position) {
    StartMark start = starts.get(position.getEpoch());
    return start != null && position.getNonce() != 0 && position.getNonce() != start.getNonce();
  }

  /** Without a common start, an unknown one counts as the successor of this directory's last start before it. */
  private Overlap assumedOverlap(long epoch, long covered, List<StartMark> known) {
    long forkedIn = startAfter(epoch - 1);
    boolean isOfAbandonedCopy =
        known.stream().anyMatch(start -> start.getIncarnation() > epoch && isShared(start));
    if (forkedIn == 0 || isOfAbandonedCopy) {
      return Overlap.NONE;
    }
    return new Overlap(Math.min(covered, endOf(epoch - 1)), false, forkedIn);
  }

  /** Returns true if a start is part of this directory's history. */
  boolean isShared(StartMark start) {
    return start.equals(starts.get(start.getIncarnation()));
  }

  private long startAfter(long incarnation) {
    return Objects.requireNonNullElse(starts.higherKey(incarnation), 0L);
  }

  /** Returns the last commit before the first later start. */
  private long endOf(long incarnation) {
    Map.Entry<Long, StartMark> next = starts.higherEntry(incarnation);
    return next == null ? Long.MAX_VALUE : next.getValue().getAfter();
  }
}
