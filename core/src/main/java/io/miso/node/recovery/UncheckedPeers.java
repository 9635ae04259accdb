package io.miso.node.recovery;

import io.miso.grpc.replication.v1.UncheckedPeer;
import io.miso.grpc.storage.v1.UncheckedMeeting;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The peers that this node first met after it was created or restored. It could not tell which of their values were deleted, so it names them to its
 * neighbours, which may. Thread-safe.
 */
final class UncheckedPeers {
  /** Beyond it, the oldest entry is dropped. */
  static final int MAX = 8;

  private final List<UncheckedMeeting> meetings;

  UncheckedPeers(List<UncheckedMeeting> stored) {
    meetings = new ArrayList<>(stored);
  }

  synchronized List<UncheckedMeeting> encode() {
    return List.copyOf(meetings);
  }

  /** Returns false if the peer was added in an incarnation or later. */
  synchronized boolean add(UncheckedMeeting meeting, long unlessSince) {
    Predicate<UncheckedMeeting> isSamePeer =
        each -> each.getPeer().getNodeId().equals(meeting.getPeer().getNodeId());
    if (meetings.stream().anyMatch(isSamePeer.and(each -> each.getIncarnation() >= unlessSince))) {
      return false;
    }
    meetings.removeIf(isSamePeer);
    meetings.add(meeting);
    meetings.subList(0, Math.max(0, meetings.size() - MAX)).clear();
    return true;
  }

  /** Returns the selected peers that were added since a time. */
  synchronized List<UncheckedPeer> since(long timeMs, Predicate<NodeId> selection) {
    return meetings.stream()
        .filter(each -> each.getTimeMs() >= timeMs)
        .map(UncheckedMeeting::getPeer)
        .filter(peer -> selection.test(NodeId.of(peer.getNodeId())))
        .toList();
  }
}
