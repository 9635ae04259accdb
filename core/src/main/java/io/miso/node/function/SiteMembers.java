package io.miso.node.function;

import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An immutable index of the nodes in the outlines of the child sites. A child writes its own outline, so several may list the same node. */
public final class SiteMembers {
  private final Map<NodeId, List<NeighbourSite>> sitesByNode = new HashMap<>();
  private final Map<String, Set<NodeId>> nodesByName = new HashMap<>();
  private final Map<String, Set<NodeId>> nodesBySite = new HashMap<>();
  private final Map<NodeId, List<Listing>> listings = new HashMap<>();

  /** The place at which a child's outline lists a node: in the child itself, or in a site below it. */
  record Listing(String child, String site) {}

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
    Listing listing = new Listing(child.key(), outline.getName());
    Stream.concat(outline.getMembersList().stream(), outline.getUnmetList().stream())
        .map(member -> GoneMarks.id(member.getNodeId()))
        .filter(Objects::nonNull)
        .forEach(
            node -> listings.computeIfAbsent(node, same -> new ArrayList<>(1)).add(listing));
    outline.getChildrenList().forEach(below -> add(child, below));
  }

  /** Returns the child sites that have a node, or a site below them that has it. */
  public List<NeighbourSite> sitesOf(NodeId node) {
    return sitesByNode.getOrDefault(node, List.of());
  }

  /** Returns where a node is listed, as a member or as an unmet one. */
  List<Listing> listings(NodeId node) {
    return listings.getOrDefault(node, List.of());
  }

  public Set<NodeId> named(String name) {
    return nodesByName.getOrDefault(name, Set.of());
  }

  /** Returns the nodes of a child site and of the sites below it. */
  public Set<NodeId> of(NeighbourSite child) {
    return nodesBySite.getOrDefault(child.key(), Set.of());
  }
}
