package io.miso.node.engine.rights;

import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A bounded counter's view of the nodes of other sites (docs/adr/0025-beginnings-and-rights.md). Thread-safe. */
public interface OtherSites {

  /** For a cluster without sites. */
  OtherSites NONE = new OtherSites() {};

  /** A node's distance, from the nearest to the farthest. */
  enum Distance {
    /** In this site, reachable or not. */
    SAME_SITE,
    OTHER_SITE,
    /** Unknown, offline, or behind an uplink that may not change the counter. */
    NO_ROUTE
  }

  /**
   * A child site that takes part in a spread.
   *
   * @param gateway the node that gets the site's share unless another member gets one
   * @param members the nodes of the site and of the sites below it
   */
  record Child(NodeId gateway, Set<NodeId> members) {}

  default Distance distance(NodeId node, CrdtKey counter) {
    return Distance.SAME_SITE;
  }

  /** Returns true if a node of another site did not run the function when it last responded. */
  default boolean isKeeper(NodeId node, String function) {
    return false;
  }

  /** Returns the online child sites that replicate a counter and may change it. */
  default List<Child> children(CrdtKey counter) {
    return List.of();
  }

  /** Returns the node at the other end of this node's uplink, if it is connected and this site may change the counter. */
  default Optional<NodeId> parent(CrdtKey counter) {
    return Optional.empty();
  }

  /** Returns a number that changes when a node of another site may have become reachable. */
  default long routesVersion() {
    return 0;
  }
}
