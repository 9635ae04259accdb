package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes that take part in spreading the rights of a function's bounded counters.
 *
 * @param runsHere whether this node runs the function
 * @param runners the peers that run it, and get a share
 * @param others the peers that only keep or hold it, and give up their rights
 */
public record Participants(boolean runsHere, Set<NodeId> runners, Set<NodeId> others) {
  public static final Participants NONE = new Participants(false, Set.of(), Set.of());

  /** The node id of the rows that belong to no node: the setting for continuous spreading, and proxies. */
  private static final NodeId NO_NODE = new NodeId(0, 0);

  /** Returns the nodes that have added or received rights. */
  public static Set<NodeId> nodesIn(BoundedCounter counter) {
    Set<NodeId> nodes = new TreeSet<>();
    counter.replicas().forEach(id -> nodes.add(new NodeId(id.nodeHigh(), id.nodeLow())));
    nodes.remove(NO_NODE);
    return nodes;
  }

  /** Adds the nodes of other sites that are in the counter, and are not known to be unreachable. */
  Participants with(OtherSites sites, CrdtKey key, BoundedCounter counter) {
    Set<NodeId> allRunners = new TreeSet<>(runners);
    Set<NodeId> allOthers = new TreeSet<>(others);
    for (NodeId node : nodesIn(counter)) {
      if (sites.distance(node, key) == OtherSites.Distance.OTHER_SITE) {
        (sites.isKeeper(node, key.object().function()) ? allOthers : allRunners).add(node);
      }
    }
    return new Participants(runsHere, allRunners, allOthers);
  }
}
