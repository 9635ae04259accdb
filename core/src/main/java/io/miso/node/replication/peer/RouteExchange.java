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

  private final Topology topology;
  private final Peer peer;
  private long sentVersion;
  private long knownVersion;
  private int unconfirmedHeartbeats;

  RouteExchange(Topology topology, Peer peer) {
    this.topology = topology;
    this.peer = peer;
  }

  void attached() {
    sentVersion = 0;
    knownVersion = 0;
    topology.setRoutes(peer.identity().id(), PeerRoutes.UNKNOWN);
  }

  /** Publishes whether the peer is reachable, and sends it this node's routes if they have changed. */
  void update(long nowMs) {
    topology.setPeer(peer.identity().id(), peer.reachable(nowMs));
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
    if (routes.getVersion() > knownVersion) {
      knownVersion = routes.getVersion();
      topology.setRoutes(peer.identity().id(), PeerRoutes.of(routes));
    }
  }

  long knownVersion() {
    return knownVersion;
  }
}
