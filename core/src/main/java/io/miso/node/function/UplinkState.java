package io.miso.node.function;

import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteLink;
import java.util.Set;

/**
 * One of this node's uplinks, to its parent or from a child.
 *
 * @param node the node at the other end
 * @param functions the functions that the other end replicates over it
 * @param isInSync see {@code SiteRoute} in site.proto, also for {@code isBehind}
 */
public record UplinkState(
    NodeId node,
    SiteLink link,
    Set<String> functions,
    boolean isReachable,
    boolean isInSync,
    boolean isBehind) {

  /** Returns the key of the site at the other end. */
  public String key() {
    return link.key();
  }
}
