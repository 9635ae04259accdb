package io.miso.node.function;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Routes;
import io.miso.grpc.replication.v1.SiteRoute;
import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The connections that a node of this site has reported; see {@code Routes} in site.proto. */
public record PeerRoutes(
    long version,
    Set<NodeId> nodes,
    Set<NodeId> strangers,
    Map<String, SiteRoute> sites,
    Map<String, SiteRoute> relayedSites) {
  /** The routes of a peer that has reported none. It is assumed to reach every node, and no site. */
  public static final PeerRoutes UNKNOWN = new PeerRoutes(0, Set.of(), Set.of(), Map.of());

  /** Creates the routes of a peer that relays to no site. */
  public PeerRoutes(
      long version, Set<NodeId> nodes, Set<NodeId> strangers, Map<String, SiteRoute> sites) {
    this(version, nodes, strangers, sites, Map.of());
  }

  /** Decodes a frame. It ignores invalid ids, and entries beyond the size of a membership table. */
  public static PeerRoutes of(Routes frame) {
    return new PeerRoutes(
        frame.getVersion(),
        ids(frame.getNodesList()),
        ids(frame.getStrangersList()),
        byKey(frame.getSitesList()),
        byKey(frame.getRelayedSitesList()));
  }

  private static Map<String, SiteRoute> byKey(List<SiteRoute> routes) {
    Map<String, SiteRoute> sites = new HashMap<>();
    routes.stream().limit(RowTable.MOST).forEach(site -> sites.put(site.getKey(), site));
    return sites;
  }

  private static Set<NodeId> ids(List<ByteString> encoded) {
    return encoded.stream()
        .limit(RowTable.MOST)
        .map(GoneMarks::id)
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  public boolean isKnown() {
    return version > 0;
  }

  public boolean reachesParent() {
    return sites.containsKey(SiteNames.PARENT);
  }

  boolean misses(NodeId node) {
    return isKnown() && !nodes.contains(node);
  }
}
