package io.miso.node.recovery;

import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.replication.v1.UncheckedPeer;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.position.Positions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the {@link UncheckedPeers} of a neighbour that may have values whose deletion this node can prove. They have to review their data with this node before
 * the neighbour delivers those values. Pure; time is an input.
 */
final class AwaitedReviews {
  /** An awaited node may be unreachable from here, or may have no uplink. */
  static final long PATIENCE_MS = 20_000;

  /** Beyond it, the oldest wait is forgotten. */
  private static final int MAX_WAITS = 1_000;

  /** A wait begins again if one of its nodes has finished, because a review can take long. */
  private record Wait(String site, List<Start> nodes) {}

  private record Start(NodeId node, long incarnation) {
    static Start latestOf(UncheckedPeer peer) {
      return new Start(
          NodeId.of(peer.getNodeId()), peer.getStarts(peer.getStartsCount() - 1).getIncarnation());
    }
  }

  private final Positions positions;
  private final Neighbours neighbours;
  private final Map<Wait, Long> deadlinesMs = new LinkedHashMap<>();

  AwaitedReviews(Positions positions, Neighbours neighbours) {
    this.positions = positions;
    this.neighbours = neighbours;
  }

  /** Returns those of the peers whose review is due. */
  List<UncheckedPeer> due(List<UncheckedPeer> peers) {
    return peers.stream().filter(this::isDue).toList();
  }

  /** Begins to wait for some nodes of a site, unless it has begun, and returns true if the wait has timed out. */
  boolean isOverdue(String site, List<UncheckedPeer> due, long nowMs) {
    Wait wait = new Wait(site, due.stream().map(Start::latestOf).toList());
    long deadlineMs = deadlinesMs.computeIfAbsent(wait, same -> nowMs + PATIENCE_MS);
    if (deadlinesMs.size() > MAX_WAITS) {
      deadlinesMs.remove(deadlinesMs.keySet().iterator().next());
    }
    return nowMs >= deadlineMs;
  }

  private boolean isDue(UncheckedPeer peer) {
    NodeId node = NodeId.of(peer.getNodeId());
    List<Position> known = positions.functions().stream()
        .flatMap(function -> positions.in(function, node).stream())
        .map(Positions.Entry::position)
        .toList();
    if (known.isEmpty() || neighbours.wasRemoved(node)) {
      return !known.isEmpty();
    }
    long latest = Start.latestOf(peer).incarnation();
    return neighbours.starts(node).stream().allMatch(start -> start.getIncarnation() < latest)
        && known.stream().allMatch(position -> position.epoch() < latest)
        && known.stream().anyMatch(position -> predatesRollback(position, peer));
  }

  private static boolean predatesRollback(Position position, UncheckedPeer peer) {
    List<StartMark> starts = peer.getStartsList();
    int index = starts.stream().map(StartMark::getIncarnation).toList().indexOf(position.epoch());
    return position.epoch() < peer.getRolledBackIn()
        || (index < 0
            ? position.epoch() > starts.get(0).getIncarnation()
            : position.covered() > starts.get(index + 1).getAfter());
  }
}
