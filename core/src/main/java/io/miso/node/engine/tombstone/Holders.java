package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeId;
import java.util.Collection;

/**
 * The nodes that have a function.
 *
 * @param wantedHere whether this node runs or keeps it
 * @param wanting peers that run or keep it
 * @param holding those and peers that only hold it, reachable or not
 * @param horizon all of those have this node's tombstones up to this number
 */
public record Holders(
    boolean wantedHere, Collection<NodeId> wanting, Collection<NodeId> holding, long horizon) {
  /** For peers that have confirmed no tombstone. */
  public Holders(boolean wantedHere, Collection<NodeId> wanting, Collection<NodeId> holding) {
    this(wantedHere, wanting, holding, holding.isEmpty() ? Long.MAX_VALUE : Long.MIN_VALUE);
  }
}
