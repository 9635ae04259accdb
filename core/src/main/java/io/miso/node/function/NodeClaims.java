package io.miso.node.function;

import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.node.identity.NodeId;
import java.util.List;

/**
 * Decides which node ids a child may claim. An id belongs to the site that listed it first. A site is identified by its name, so it keeps its nodes if it moves
 * to another place in the tree.
 */
public record NodeClaims(FunctionView view, String child) {

  /** Returns true if the child may not use an id for a node of its own, because another child has listed it. */
  public boolean isOfOtherChild(NodeId node) {
    return isListedElsewhere(node, child);
  }

  /** Returns the child's outline without the nodes of this site and of other children. */
  public SiteOutline validPart(SiteOutline outline) {
    return outline.toBuilder()
        .clearMembers()
        .addAllMembers(valid(outline.getMembersList(), outline.getName()))
        .clearUnmet()
        .addAllUnmet(valid(outline.getUnmetList(), outline.getName()))
        .clearChildren()
        .addAllChildren(outline.getChildrenList().stream().map(this::validPart).toList())
        .build();
  }

  private List<SiteMember> valid(List<SiteMember> members, String site) {
    return members.stream()
        .filter(member -> {
          NodeId node = GoneMarks.id(member.getNodeId());
          return node != null && view.row(node) == null && !isListedElsewhere(node, site);
        })
        .toList();
  }

  private boolean isListedElsewhere(NodeId node, String site) {
    List<SiteMembers.Listing> listings = view.sites().members().listings(node);
    return listings.stream().noneMatch(each -> each.site().equals(site))
        && listings.stream().anyMatch(each -> !each.child().equals(child));
  }
}
