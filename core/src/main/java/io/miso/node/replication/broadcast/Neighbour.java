package io.miso.node.replication.broadcast;

import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteLink;
import org.jspecify.annotations.Nullable;

/**
 * The node at the other end of a stream.
 *
 * @param relays false for a release that neither forwards messages nor drops duplicates
 * @param uplink null if it is a node of this site
 */
public record Neighbour(NodeId id, boolean relays, @Nullable SiteLink uplink) {
  boolean isParent() {
    return uplink != null && uplink.isToParent();
  }

  boolean isChild() {
    return uplink != null && !uplink.isToParent();
  }

  /** Returns true if this node tells the neighbour about a topic's subscribers. A child learns of none. */
  boolean isToldOf(Topic topic) {
    return uplink == null
        ? relays || !Interests.isInterest(topic)
        : uplink.isToParent() && Interests.isWithin(topic, uplink.grant());
  }

  /** Returns true if this node takes the neighbour's word for a topic's subscribers. */
  boolean mayTellOf(Topic topic) {
    return uplink == null || (isChild() && Interests.isWithin(topic, uplink.grant()));
  }
}
