package io.miso.node.storage;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import java.util.Map;

/**
 * A node under one id, with what it has of itself from before.
 *
 * @param incarnation counts its starts under that id
 * @param births gives out its replica ids
 * @param known what it knew of other nodes
 * @param absentHours for how long it had heard nothing of some of them
 * @param peers where some of them were
 * @param copies what it held
 */
public record KeptNode(
    NodeId id,
    long incarnation,
    Births births,
    Durability durability,
    FunctionTable known,
    Map<NodeId, Integer> absentHours,
    KnownNodes peers,
    SavedCopies copies) {

  /** A node that has nothing from before, and keeps nothing. */
  public static KeptNode inMemory(NodeId id) {
    return new KeptNode(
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
