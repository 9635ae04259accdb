package io.miso.node.replication.broadcast;

import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteLink;
import org.jspecify.annotations.Nullable;

/**
 * The node at the other end of a stream.
 *
 * @param uplink null if it is a node of this site
 */
public record Neighbour(NodeId id, @Nullable SiteLink uplink) {
  boolean isParent() {
    return uplink != null && uplink.isToParent();
  }

  boolean isChild() {
    return uplink != null && !uplink.isToParent();
  }

  /** Returns true if this node tells the neighbour about a topic's subscribers. A child learns of none. */
  boolean isToldOf(Topic topic) {
    return uplink == null || (uplink.isToParent() && Interests.isWithin(topic, uplink.grant()));
  }

  /** Returns true if this node takes the neighbour's word for a topic's subscribers. */
  boolean mayTellOf(Topic topic) {
    return uplink == null || (isChild() && Interests.isWithin(topic, uplink.grant()));
  }
}
