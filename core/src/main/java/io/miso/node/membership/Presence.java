package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks which peers are reachable, logs the changes, and selects peers to remove. It logs once
 * when a peer is lost and once when it reconnects, but not when one stream replaces another. For a
 * flapping peer, it logs nothing between the first loss and the first stable stream.
 */
final class Presence {

  /**
   * A peer to remove.
   *
   * @param forGood whether the node never returns under this id
   */
  record Forgotten(NodeId id, boolean forGood) {}

  private final NodeSettings settings;
  private final PeerStreams streams;
  private final KnownPeers known;
  private final Notices notices;

  /** Nodes found to be alive at the same time as another with the same address. Bounded. */
  private final Set<NodeId> sharing = new HashSet<>();

  /** Peers whose stream has stayed open for a while. */
  private final Set<NodeId> steady = new HashSet<>();

  /** Peers that are reported as lost until they have a stable stream. */
  private final Set<NodeId> unsteady = new HashSet<>();

  Presence(NodeSettings settings, PeerStreams streams, Notices notices) {
    this.settings = settings;
    this.streams = streams;
    this.known = new KnownPeers(settings.peers().maxGone());
    this.notices = notices;
  }

  /**
   * Records a connected peer, and returns the peers that it replaces. A new id at a known address
   * replaces the old id once the old one is disconnected. While both are connected, both may be
   * alive and one may advertise a wrong address, so neither is removed.
   */
  List<Forgotten> met(PeerIdentity peer) {
    switch (known.met(peer)) {
      case NEW -> {
        return welcome(peer);
      }
      case BACK -> {
        if (!unsteady.contains(peer.id())) {
          notices.back(peer);
        }
      }
      case STILL_THERE -> {
        // Nothing to report.
      }
    }
    return List.of();
  }

  /** Records that the peer's stream has stayed open for a while. */
  void lasted(PeerIdentity peer) {
    steady.add(peer.id());
    if (unsteady.remove(peer.id())) {
      notices.back(peer);
    }
  }

  /**
   * Returns whether other peers have the same address or name, which {@link #confirmAlive} must
   * then check.
   */
  boolean hasDoubles(PeerIdentity peer) {
    return !known.othersAt(peer).isEmpty() || !known.othersNamedAs(peer).isEmpty();
  }

  /**
   * Reports the nodes that have the peer's address or name and are still connected, like the peer.
   */
  void confirmAlive(PeerIdentity peer) {
    if (streams.connected(peer.id())) {
      known.othersAt(peer).stream()
          .filter(other -> streams.connected(other.id()))
          .forEach(other -> share(other, peer));
      known.othersNamedAs(peer).stream()
          .filter(other -> streams.connected(other.id()))
          .forEach(other -> notices.sameName(peer, other.toString()));
    }
  }

  /** Records that the peer's stream was closed in favour of another, which is still pending. */
  void betweenStreams(PeerIdentity peer) {
    notices.betweenStreams(peer);
    known.betweenStreams(peer);
  }

  /** Returns whether the replacement stream is still missing. */
  boolean stillBetweenStreams(PeerIdentity peer) {
    return known.stillBetweenStreams(peer.id());
  }

  /** Records an announced end of the peer's stream, without a log message. */
  void parted(PeerIdentity peer) {
    known.lost(peer);
  }

  /** Records that the peer is disconnected, and returns the peers to remove as a result. */
  List<Forgotten> lost(PeerIdentity peer, String cause) {
    Optional<PeerIdentity> successor = known.othersAt(peer).stream()
        .filter(other -> streams.connected(other.id()))
        .findFirst();
    if (successor.isPresent()) {
      notices.replaced(peer.id(), successor.get());
      return List.of(replaced(peer, successor.get()));
    }
    return gone(peer, () -> notices.lost(peer, cause));
  }

  /**
   * Records that the peer's stream was closed for a protocol violation, and returns the peers to
   * remove as a result.
   */
  List<Forgotten> misbehaved(PeerIdentity peer, String fault) {
    List<Forgotten> forgotten =
        gone(peer, () -> notices.misbehaved(peer, fault, settings.peers().faultPause()));
    unsteady.add(peer.id());
    return forgotten;
  }

  void forget(NodeId id) {
    known.forget(id);
    steady.remove(id);
    unsteady.remove(id);
  }

  private List<Forgotten> gone(PeerIdentity peer, Runnable notice) {
    boolean lasted = steady.remove(peer.id());
    if (!unsteady.contains(peer.id())) {
      notice.run();
    }
    if (!lasted) {
      unsteady.add(peer.id());
    }
    known.lost(peer);
    List<PeerIdentity> oldest = known.tooMany();
    oldest.forEach(each -> notices.forgotten(each, settings.peers().maxGone()));
    return oldest.stream().map(each -> new Forgotten(each.id(), false)).toList();
  }

  private void share(PeerIdentity one, PeerIdentity other) {
    notices.sameAddress(one, other);
    if (sharing.size() < settings.peers().maxKnown()) {
      sharing.add(one.id());
      sharing.add(other.id());
    }
  }

  /**
   * Decides whether a replaced node is removed permanently. It may return if it was known to share
   * its address. It may also return, at another address, if it has storage, unless the new node has
   * storage and the same name, which means that the disk was replaced.
   */
  private Forgotten replaced(PeerIdentity old, PeerIdentity by) {
    boolean mayComeBack = sharing.contains(old.id())
        || (old.durable() && !(by.durable() && old.name().equals(by.name())));
    return new Forgotten(old.id(), !mayComeBack);
  }

  private List<Forgotten> welcome(PeerIdentity peer) {
    List<PeerIdentity> gone = known.othersAt(peer).stream()
        .filter(old -> !streams.connected(old.id()))
        .toList();
    gone.forEach(old -> notices.replaced(old.id(), peer));
    if (gone.isEmpty()) {
      notices.connected(peer);
    }
    if (peer.name().equals(settings.nodeName())) {
      notices.sameName(peer, "this node");
    }
    return gone.stream().map(old -> replaced(old, peer)).toList();
  }
}
