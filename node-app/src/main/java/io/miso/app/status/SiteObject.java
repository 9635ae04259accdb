package io.miso.app.status;

import io.miso.app.terminal.JsonLine;
import io.miso.grpc.node.v1.NeighbourSite;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.Entry;
import io.miso.node.site.SiteOverview.Relation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A node's place in the tree of sites, in the form that {@link JsonLine} accepts. Members may be added, but never changed. */
record SiteObject(SiteStatus status) {

  Map<String, Object> all() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("name", status.getName());
    all.put("uplinks", List.copyOf(status.getUplinksList()));
    all.put("uplinkFault", status.getUplinkFault());
    all.put(
        "sites", SiteOverview.of(status).sites().stream().map(SiteObject::site).toList());
    return all;
  }

  private static Map<String, Object> site(Entry entry) {
    NeighbourSite site = entry.site();
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", site.getName());
    members.put("path", entry.relation() == Relation.PARENT ? ".." : entry.path());
    members.put("relation", entry.relation().label());
    members.put("state", entry.state().label());
    members.put("nodes", List.copyOf(site.getNodesList()));
    if (entry.relation() != Relation.DESCENDANT) {
      members.put("offlineMs", site.getOfflineMs());
      members.put("functions", List.copyOf(site.getFunctionsList()));
      members.put("readable", List.copyOf(site.getReadableList()));
      members.put("writable", List.copyOf(site.getWritableList()));
      members.put("readableKeys", List.copyOf(site.getReadableKeysList()));
      members.put("writableKeys", List.copyOf(site.getWritableKeysList()));
      members.put("unacknowledged", entry.unacknowledged());
      members.put("links", site.getLinksList().stream().map(StatusObject::peer).toList());
    }
    return members;
  }
}
