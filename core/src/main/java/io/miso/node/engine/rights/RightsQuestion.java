package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;

/**
 * Asks a peer for rights in a bounded counter. It names what the peer is to have given altogether, so that a question that comes twice is answered
 * by one gift.
 *
 * @param era in which the rights are
 * @param asker the copy that is to have them
 * @param total how much the peer is to have given to it in that era, at least
 */
public record RightsQuestion(NodeId giver, CrdtKey key, long era, ReplicaId asker, long total) {}
