package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.HashSet;
import java.util.Set;

/** Rejects peers, and handles rejections by peers. Its only network I/O is closing streams. */
final class Refusals {
  private final PeerStreams streams;
  private final Dialling dialling;
  private final Notices notices;
  private final int maxConnected;
  private final LimitCounts limits;
  private final Set<NodeId> barred = new HashSet<>();

  Refusals(
      PeerStreams streams,
      Dialling dialling,
      Notices notices,
      int maxConnected,
      LimitCounts limits) {
    this.streams = streams;
    this.dialling = dialling;
    this.notices = notices;
    this.maxConnected = maxConnected;
    this.limits = limits;
  }

  /**
   * Closes the stream and returns true if the peer limit is reached, or if the peer recently
   * violated the protocol. That violation has already been logged.
   */
  boolean refuses(StreamLink link, PeerIdentity peer) {
    if (barred.contains(peer.id())) {
      end(
          link,
          new Verdict.Rejected(
              Goodbye.Reason.MALFORMED,
              peer.toString(),
              "it violated the protocol recently and is temporarily blocked"));
      return true;
    }
    if (streams.full() && !streams.connected(peer.id())) {
      refuse(
          link,
          Handshake.tooMany(
              peer.toString(),
              "peer limit reached: this node has " + maxConnected + " peers "
                  + limits.refusedBy(Limit.CONNECTED_PEERS)));
      return true;
    }
    return false;
  }

  /** Closes the stream of a peer whose id another node uses. */
  void refuseCopy(StreamLink link, PeerIdentity peer) {
    String owner = streams.peer(peer.id()).map(PeerIdentity::toString).orElseThrow();
    refuse(link, Handshake.copied(peer.toString(), owner, peer.id()));
  }

  /** Closes the stream of a process whose id has a stream that may be dead. The dialling node tries again. */
  void postpone(StreamLink link) {
    dialLater(link);
    link.end(Incumbent.undecided());
  }

  private void dialLater(StreamLink link) {
    streams.dialledAddress(link).ifPresent(dialled -> {
      streams.drop(link);
      dialling.later(dialled);
    });
  }

  /** Blocks a peer that violated the protocol. */
  void bar(NodeId id) {
    barred.add(id);
  }

  void unbar(NodeId id) {
    barred.remove(id);
  }

  /** Closes a stream during its handshake, and logs the reason. */
  void refuse(StreamLink link, Verdict.Rejected rejected) {
    notices.refused(link.remote(), rejected);
    end(link, rejected);
  }

  private void end(StreamLink link, Verdict.Rejected rejected) {
    streams.refuse(link);
    link.end(Frames.goodbye(rejected.reason(), rejected.detail()));
  }

  /** Handles a Goodbye that arrives instead of a Hello. */
  void turnedAway(StreamLink link, Goodbye goodbye) {
    switch (goodbye.getReason()) {
      case OTHER_CLUSTER,
          OTHER_SITE,
          PROTOCOL_VERSION,
          MALFORMED,
          TOO_MANY_PEERS,
          COPIED_NODE_ID -> {
        Seed dialled = streams.dialledAddress(link).orElse(null);
        if (dialled == null || !dialling.known(dialled) || dialling.reportable(dialled)) {
          notices.refusedBy(link.remote(), goodbye);
        }
      }
      case SAME_NODE_ID -> dialledItself(link);
      case DUPLICATE_STREAM -> duplicate(link, goodbye);
      case SHUTTING_DOWN, NOT_READY -> dialLater(link);
      default -> {
        // A reason from a later release: nothing to log.
      }
    }
  }

  void dialledItself(StreamLink link) {
    streams.dialledAddress(link).ifPresent(dialled -> {
      dialling.isSelf(dialled);
      streams.drop(link);
    });
  }

  /**
   * Handles a rejection as a duplicate. If this node has no stream to the peer, the stream that the
   * peer kept is broken without the peer knowing, so the address is dialled again.
   */
  private void duplicate(StreamLink link, Goodbye goodbye) {
    Seed dialled = streams.dialledAddress(link).orElse(null);
    if (dialled != null && goodbye.getNodeId().size() == 16) {
      NodeId id = NodeId.of(goodbye.getNodeId());
      if (streams.connected(id)) {
        streams.drop(link);
        dialling.duplicate(dialled, id);
      }
    }
  }
}
