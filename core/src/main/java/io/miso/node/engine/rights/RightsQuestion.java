package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;

/**
 * A request for a peer's rights in a bounded counter. It names a cumulative total, so a duplicate
 * request causes only one transfer.
 *
 * @param era the epoch that the rights belong to
 * @param asker the replica that is to receive them
 * @param total the minimum total that the peer should have given to the asker in that epoch
 */
public record RightsQuestion(NodeId giver, CrdtKey key, long era, ReplicaId asker, long total) {}
