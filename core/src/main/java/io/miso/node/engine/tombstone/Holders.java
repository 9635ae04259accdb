package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeId;
import java.util.Collection;

/**
 * The nodes that have a function.
 *
 * @param wantedHere whether this node runs or keeps it
 * @param wanting peers that run or keep it
 * @param holding those and peers that only hold it, reachable or not
 */
public record Holders(boolean wantedHere, Collection<NodeId> wanting, Collection<NodeId> holding) {}
