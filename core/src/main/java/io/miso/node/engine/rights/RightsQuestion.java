package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.OptionalLong;

/**
 * A request for a peer's rights in a bounded counter. It names a cumulative total, so a duplicate
 * request causes only one transfer.
 *
 * @param era the epoch that the rights belong to
 * @param asker the replica that is to receive them
 * @param total the minimum total that the peer should have given to the asker in that epoch
 * @param keep if present, the peer gives no more than the total, and keeps at least this many rights
 */
public record RightsQuestion(
    NodeId giver, CrdtKey key, long era, ReplicaId asker, long total, OptionalLong keep) {}
