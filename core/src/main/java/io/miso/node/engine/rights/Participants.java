package io.miso.node.engine.rights;

import io.miso.node.identity.NodeId;
import java.util.Set;

/**
 * The nodes that take part in spreading the rights of a function's bounded counters. Peers of
 * releases that cannot spread are left out.
 *
 * @param runsHere whether this node runs the function
 * @param runners the peers that run it, and get a share
 * @param others the peers that only keep or hold it, and give up their rights
 */
public record Participants(boolean runsHere, Set<NodeId> runners, Set<NodeId> others) {
  public static final Participants NONE = new Participants(false, Set.of(), Set.of());
}
