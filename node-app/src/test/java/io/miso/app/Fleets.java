package io.miso.app;

import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;

/** The site status of a cloud and of a shop, for tests of its presentation. */
public final class Fleets {
  private Fleets() {}

  /** Returns a cloud with 300 shops, of which shop-299 is offline and shop-298 is behind. */
  public static SiteStatus cloud() {
    SiteStatus.Builder cloud = SiteStatus.newBuilder().setName("cloud");
    for (int i = 0; i < 298; i++) {
      cloud.addChildren(online("shop-%03d".formatted(i)));
    }
    NeighbourSite.Builder behind = online("shop-298").setBehind(true);
    behind.getLinksBuilder(0).setUnacknowledged(7).setOldestUnacknowledgedMs(12_000);
    return cloud.addChildren(behind).addChildren(offline("shop-299")).build();
  }

  /** Returns a shop whose only node has no uplink. */
  public static SiteStatus offlineShop() {
    return SiteStatus.newBuilder()
        .setName("shop-299")
        .addUplinks("hub-1:5001")
        .setUplinkFault("hub-1:5001: connection refused")
        .setParent(offline("cloud").clearNodes())
        .build();
  }

  public static NeighbourSite.Builder online(String name) {
    return NeighbourSite.newBuilder()
        .setName(name)
        .setOnline(true)
        .addNodes(name + "-till")
        .addReadable("")
        .addLinks(PeerStatus.newBuilder()
            .setNode(NodeLabel.newBuilder().setNodeId(name).setName(name + "-till"))
            .setFrameBytesSent(100)
            .setFrameBytesReceived(50));
  }

  public static NeighbourSite.Builder offline(String name) {
    return online(name).setOnline(false).setBehind(true).setOfflineMs(90_000).clearLinks();
  }
}
