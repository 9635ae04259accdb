package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The peers that this node has met and not removed, with their connection state. Performs no I/O.
 * The number of disconnected peers is bounded; the one that has been disconnected longest is
 * removed first.
 */
final class KnownPeers {

  /** The peer's state before a handshake. */
  enum Meeting {
    NEW,
    /** The peer was unreachable. */
    BACK,
    /** The peer was connected all along, through another stream. */
    STILL_THERE
  }

  private enum Standing {
    CONNECTED,
    /** The peer's stream was closed as a duplicate, and the other handshake is pending. */
    BETWEEN_STREAMS,
    LOST
  }

  private record Known(PeerIdentity identity, Standing standing) {}

  private final int maxGone;

  /** Ordered by last change, oldest first. */
  private final Map<NodeId, Known> peers = new LinkedHashMap<>();

  KnownPeers(int maxGone) {
    this.maxGone = maxGone;
  }

  /** Records that the peer passed the handshake. */
  Meeting met(PeerIdentity peer) {
    Known before = peers.get(peer.id());
    put(peer, Standing.CONNECTED);
    if (before == null) {
      return Meeting.NEW;
    }
    return before.standing() == Standing.LOST ? Meeting.BACK : Meeting.STILL_THERE;
  }

  /** Records that the peer's stream was closed in favour of another one. */
  void betweenStreams(PeerIdentity peer) {
    put(peer, Standing.BETWEEN_STREAMS);
  }

  /** Records that the peer has no stream, and that none is expected. */
  void lost(PeerIdentity peer) {
    put(peer, Standing.LOST);
  }

  /** Returns whether the replacement stream is still missing. */
  boolean stillBetweenStreams(NodeId id) {
    Known known = peers.get(id);
    return known != null && known.standing() == Standing.BETWEEN_STREAMS;
  }

  /** Returns the other peers that advertise the same address. At most one node can have it. */
  List<PeerIdentity> othersAt(PeerIdentity peer) {
    return peers.values().stream()
        .map(Known::identity)
        .filter(other -> other.address().equals(peer.address()) && !other.id().equals(peer.id()))
        .toList();
  }

  /** Returns the other peers that have the same name and a different address. */
  List<PeerIdentity> othersNamedAs(PeerIdentity peer) {
    return peers.values().stream()
        .map(Known::identity)
        .filter(other -> other.name().equals(peer.name())
            && !other.address().equals(peer.address())
            && !other.id().equals(peer.id()))
        .toList();
  }

  /** Returns the longest-disconnected peers in excess of the limit. */
  List<PeerIdentity> tooMany() {
    List<PeerIdentity> gone = peers.values().stream()
        .filter(known -> known.standing() != Standing.CONNECTED)
        .map(Known::identity)
        .toList();
    return gone.subList(0, Math.max(0, gone.size() - maxGone));
  }

  void forget(NodeId id) {
    peers.remove(id);
  }

  private void put(PeerIdentity peer, Standing standing) {
    peers.remove(peer.id());
    peers.put(peer.id(), new Known(peer, standing));
  }
}
