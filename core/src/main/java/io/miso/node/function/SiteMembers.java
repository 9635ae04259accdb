package io.miso.node.function;

import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** An immutable index of the nodes in the outlines of the child sites. A child writes its own outline, so several may list the same node. */
public final class SiteMembers {
  private final Map<NodeId, List<NeighbourSite>> sitesByNode = new HashMap<>();
  private final Map<String, Set<NodeId>> nodesByName = new HashMap<>();
  private final Map<String, Set<NodeId>> nodesBySite = new HashMap<>();

  SiteMembers(List<NeighbourSite> children) {
    children.forEach(child -> add(child, child.record().getOutline()));
  }

  private void add(NeighbourSite child, SiteOutline outline) {
    for (SiteMember member : outline.getMembersList()) {
      NodeId node = GoneMarks.id(member.getNodeId());
      if (node != null
          && nodesBySite.computeIfAbsent(child.key(), same -> new TreeSet<>()).add(node)) {
        sitesByNode.computeIfAbsent(node, same -> new ArrayList<>(1)).add(child);
        nodesByName.computeIfAbsent(member.getName(), same -> new TreeSet<>()).add(node);
      }
    }
    outline.getChildrenList().forEach(below -> add(child, below));
  }

  /** Returns the child sites that have a node, or a site below them that has it. */
  public List<NeighbourSite> sitesOf(NodeId node) {
    return sitesByNode.getOrDefault(node, List.of());
  }

  public Set<NodeId> named(String name) {
    return nodesByName.getOrDefault(name, Set.of());
  }

  /** Returns the nodes of a child site and of the sites below it. */
  public Set<NodeId> of(NeighbourSite child) {
    return nodesBySite.getOrDefault(child.key(), Set.of());
  }
}
