package io.miso.app.console;

import io.miso.app.terminal.JsonLine;
import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.Entry;
import io.miso.node.site.SiteOverview.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The data that the console shows about the tree of sites. */
record SiteFigures(SiteStatus status) {
  /** The maximum number of sites listed. Those that are offline or behind sort first, so they are included. */
  static final int MAX_SITES = 50;

  private static final int MAX_NODES = 3;
  private static final int MAX_PREFIXES = 20;

  /** Returns all data, in the form that {@link JsonLine} accepts. */
  Map<String, Object> members() {
    SiteOverview overview = SiteOverview.of(status);
    Map<String, Object> below = new LinkedHashMap<>();
    for (State state : State.values()) {
      below.put(state.label(), overview.countBelow(state));
    }
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", overview.name());
    members.put("uplinkFault", status.getUplinkFault());
    members.put("below", below);
    members.put("sitesInAll", overview.sites().size());
    members.put(
        "sites",
        overview.sites().stream().limit(MAX_SITES).map(SiteFigures::site).toList());
    return members;
  }

  private static Map<String, Object> site(Entry entry) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("path", entry.path());
    members.put("relation", entry.relation().label());
    members.put("state", entry.state().label());
    members.put("offlineMs", entry.site().getOfflineMs());
    members.put("nodes", entry.site().getNodesList().stream().limit(MAX_NODES).toList());
    members.put("nodesInAll", entry.site().getNodesCount());
    if (entry.relation() != SiteOverview.Relation.DESCENDANT) {
      NeighbourSite site = entry.site();
      members.put("receives", prefixes(site.getReadableList(), site.getReadableKeysList()));
      members.put("writes", prefixes(site.getWritableList(), site.getWritableKeysList()));
    }
    members.put("links", entry.site().getLinksCount());
    members.put("waiting", entry.unacknowledged());
    members.put("oldestMs", entry.max(PeerStatus::getOldestUnacknowledgedMs));
    members.put("sentBytes", entry.sum(PeerStatus::getFrameBytesSent));
    members.put("receivedBytes", entry.sum(PeerStatus::getFrameBytesReceived));
    return members;
  }

  private static Map<String, Object> prefixes(List<String> objects, List<String> keys) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("objects", objects.stream().limit(MAX_PREFIXES).toList());
    members.put("keys", keys.stream().limit(MAX_PREFIXES).toList());
    members.put("inAll", objects.size() + keys.size());
    return members;
  }
}
