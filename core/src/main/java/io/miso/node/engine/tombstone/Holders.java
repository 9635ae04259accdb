package io.miso.node.engine.tombstone;

import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The nodes that have a function.
 *
 * @param wantedHere whether this node runs or keeps it
 * @param wanting peers that run or keep it
 * @param holding those and peers that only hold it, reachable or not
 * @param withoutCells connected peers that cannot decode the cell-based types, and so have no replica of them
 */
public record Holders(
    boolean wantedHere,
    Collection<NodeId> wanting,
    Collection<NodeId> holding,
    Set<NodeId> withoutCells) {
  /** Creates the holders in a cluster whose nodes know all types. */
  public Holders(boolean wantedHere, Collection<NodeId> wanting, Collection<NodeId> holding) {
    this(wantedHere, wanting, holding, Set.of());
  }

  /** Returns only the peers that can have a replica of the type. */
  public Holders of(CrdtType type) {
    return withoutCells.isEmpty() || !type.isCellBased() ? this : withCells();
  }

  /** Returns only the peers that can have cell-based types. */
  public Holders withCells() {
    return new Holders(wantedHere, withCells(wanting), withCells(holding));
  }

  private List<NodeId> withCells(Collection<NodeId> peers) {
    return peers.stream().filter(peer -> !withoutCells.contains(peer)).toList();
  }
}
