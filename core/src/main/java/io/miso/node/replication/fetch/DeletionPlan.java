package io.miso.node.replication.fetch;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.SiteNames;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * This node's part in a fetch of deletions, which has to reach every node that holds a name. A peer passes the question on to the nodes and sites
 * that this node does not reach. Its list of nodes is shorter than this node's, so a question cannot circulate.
 *
 * @param questions the question for each node that this one asks
 * @param isComplete false if a node or a site has no route
 */
record DeletionPlan(Map<NodeId, DeletionQuestion> questions, boolean isComplete) {

  /**
   * Plans for the first node of a site, which asks its peers and the neighbouring sites.
   *
   * @param from the key of the site that has asked, or {@link SiteNames#OWN}
   * @param hops how many more uplinks the question may cross
   */
  static DeletionPlan ofSite(
      ObjectKey object, String name, String from, int hops, FunctionDirectory directory) {
    FunctionView view = directory.view();
    Connections connections = directory.topology().connections();
    Set<String> sites = holdingSites(object, name, view);
    sites.remove(from);
    Set<NodeId> nodes = new LinkedHashSet<>(view.holdingPeers(object.function()));
    // A peer with an uplink may not have announced the function yet.
    sites.stream()
        .filter(site -> connections.uplinkTo(site) == null)
        .forEach(site -> nodes.addAll(connections.peersLinkedTo(site)));
    return route(nodes, sites, hops, connections).completeOnlyIf(!directory.hasYetToMeetSite());
  }

  /** Plans for a node that a peer of its site has asked. */
  static DeletionPlan ofRelay(DeletionQuestion asked, FunctionDirectory directory) {
    Set<ByteString> ids = Set.copyOf(asked.getNodesList());
    List<NodeId> nodes = directory.view().rows().keySet().stream()
        .filter(node -> ids.contains(node.toBytes()))
        .toList();
    Set<String> sites = new LinkedHashSet<>(asked.getSitesList());
    return route(nodes, sites, asked.getHops(), directory.topology().connections())
        .completeOnlyIf(nodes.size() == ids.size());
  }

  private DeletionPlan completeOnlyIf(boolean knowsAllNodes) {
    return new DeletionPlan(questions, isComplete && knowsAllNodes);
  }

  /** A parent that was never reached may hold any name. */
  private static Set<String> holdingSites(ObjectKey object, String name, FunctionView view) {
    Set<String> keys = new LinkedHashSet<>();
    view.holdingSites(object, name).forEach(site -> keys.add(site.key()));
    if (view.hasParent() && !view.hasReachedParent()) {
      keys.add(SiteNames.PARENT);
    }
    return keys;
  }

  private static DeletionPlan route(
      Collection<NodeId> nodes, Set<String> sites, int hops, Connections connections) {
    Map<NodeId, DeletionQuestion.Builder> asked = new LinkedHashMap<>();
    nodes.stream()
        .filter(connections::reaches)
        .forEach(peer -> asked.put(peer, DeletionQuestion.newBuilder().setHops(hops)));
    DeletionQuestion.Builder unrouted = DeletionQuestion.newBuilder();
    for (NodeId node : nodes) {
      if (!asked.containsKey(node)) {
        connections
            .relayTo(node, asked::containsKey)
            .map(asked::get)
            .orElse(unrouted)
            .addNodes(node.toBytes());
      }
    }
    for (String site : sites) {
      UplinkState uplink = connections.uplinkTo(site);
      if (uplink != null && hops > 0) {
        asked.put(uplink.node(), DeletionQuestion.newBuilder().setHops(hops - 1));
      } else {
        connections.peersLinkedTo(site).stream()
            .filter(asked::containsKey)
            .findFirst()
            .map(asked::get)
            .orElse(unrouted)
            .addSites(site);
      }
    }
    // This node does not know the connections of the nodes behind a relay.
    Optional<DeletionQuestion.Builder> relay =
        asked.values().stream().filter(question -> question.getNodesCount() > 0).findFirst();
    relay.ifPresent(question -> question.mergeFrom(unrouted.build()));
    Map<NodeId, DeletionQuestion> questions = new LinkedHashMap<>();
    asked.forEach((node, question) -> questions.put(node, question.build()));
    return new DeletionPlan(
        questions, relay.isPresent() || unrouted.getNodesCount() + unrouted.getSitesCount() == 0);
  }
}
