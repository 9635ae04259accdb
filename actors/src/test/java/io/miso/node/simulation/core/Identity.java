package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Who a node is as long as it keeps its disk: one identity passes on from start to start, and no other may write under its replica ids.
 */
final class Identity {
  private final NodeId id;
  private final Map<CrdtKey, Crdt<?>> dropped = new HashMap<>();

  Identity(NodeId id) {
    this.id = id;
  }

  NodeId id() {
    return id;
  }

  /** The last states of copies that it dropped, also before a restart: a sync may wait across one. Modifiable. */
  Map<CrdtKey, Crdt<?>> dropped() {
    return dropped;
  }

  @Override
  public String toString() {
    return id.hex().substring(0, 6);
  }
}
