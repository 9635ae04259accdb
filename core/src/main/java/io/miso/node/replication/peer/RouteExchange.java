package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.Routes;
import io.miso.node.function.PeerRoutes;
import io.miso.node.function.Topology;

/** Keeps the {@link Topology} up to date with one node of this site, and that node with this one's routes. Runs on the peer's actor. */
final class RouteExchange {
  /** The heartbeat that confirms the routes may still be in flight. */
  private static final int HEARTBEATS_UNTIL_RESENT = 2;

  /** A broken connection usually returns sooner, and its queue is cheaper to send than a scan. */
  private static final long RELAYED_AFTER_MS = 10_000;

  private final Topology topology;
  private final Peer peer;
  private final Runnable becameGateway;
  private long sentVersion;
  private int unconfirmedHeartbeats;

  /** The last time at which the peer was connected, or had no relay. */
  private long unrelayedAtMs;

  /** Set when a relay takes over. It lasts until the next stream, even if the topology shows the peer as reachable earlier. */
  private boolean isQueueOutdated;

  /** The peer's last routes on this stream. */
  private PeerRoutes known = PeerRoutes.UNKNOWN;

  /** @param becameGateway runs if the peer reports an uplink to the parent after a time without one, before the topology shows it */
  RouteExchange(Topology topology, Peer peer, Runnable becameGateway) {
    this.topology = topology;
    this.peer = peer;
    this.becameGateway = becameGateway;
  }

  /** Returns true, once, if the peer's queue is outdated: the peer may have dropped tombstones that a relay has confirmed for this node. */
  boolean takeOutdatedQueue() {
    boolean isOutdated = isQueueOutdated;
    isQueueOutdated = false;
    return isOutdated;
  }

  void attached() {
    sentVersion = 0;
    known = PeerRoutes.UNKNOWN;
    topology.setRoutes(peer.identity().id(), known);
  }

  /** Publishes whether the peer is reachable, and sends it this node's routes if they have changed. */
  void update(long nowMs) {
    topology.setPeer(peer.identity().id(), peer.reachable(nowMs));
    if (peer.hasStream() || !topology.connections().isRelayed(peer.identity().id())) {
      unrelayedAtMs = nowMs;
    } else if (!isQueueOutdated && nowMs - unrelayedAtMs >= RELAYED_AFTER_MS) {
      isQueueOutdated = true;
      topology.setRelayed(peer.identity().id());
    }
    Routes own = topology.ownRoutes();
    if (own.getVersion() != sentVersion) {
      sentVersion = own.getVersion();
      unconfirmedHeartbeats = 0;
      peer.send(PeerFrame.newBuilder().setRoutes(own).build());
    }
  }

  void heard(Heartbeat heartbeat) {
    if (heartbeat.getKnownRoutesVersion() < sentVersion
        && ++unconfirmedHeartbeats > HEARTBEATS_UNTIL_RESENT) {
      sentVersion = 0;
    }
  }

  void heard(Routes routes) {
    if (routes.getVersion() > known.version()) {
      PeerRoutes before = known;
      known = PeerRoutes.of(routes);
      if (before.isKnown() && !before.reachesParent() && known.reachesParent()) {
        becameGateway.run();
      }
      topology.setRoutes(peer.identity().id(), known);
    }
  }

  /** Returns true if this node's routes have changed since it last sent them. */
  boolean hasUnsentChange() {
    return topology.ownRoutes().getVersion() != sentVersion;
  }

  long knownVersion() {
    return known.version();
  }
}
