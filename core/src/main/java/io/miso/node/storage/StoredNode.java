package io.miso.node.storage;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import java.util.Map;

/**
 * The initial state of a node under one id: its stored data, or none.
 *
 * @param incarnation rises with each start
 * @param births allocates its replica ids
 * @param known its membership table
 * @param absentHours for how long some nodes have been offline
 * @param peers the addresses of some peers
 * @param copies the replicas that have to be in memory, and the functions that have others
 */
public record StoredNode(
    NodeId id,
    long incarnation,
    Births births,
    Durability durability,
    FunctionTable known,
    Map<NodeId, Integer> absentHours,
    KnownNodes peers,
    SavedCopies copies) {

  /** Returns a new node without storage. */
  public static StoredNode inMemory(NodeId id) {
    return new StoredNode(
        id,
        1,
        new Births(id),
        Durability.NONE,
        FunctionTable.getDefaultInstance(),
        Map.of(),
        KnownNodes.getDefaultInstance(),
        SavedCopies.none());
  }
}
