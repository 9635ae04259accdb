package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.identity.NodeId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Rights that a peer has above its share, as far as this node knows.
 *
 * @param amount the rights to request; nothing is requested unless it is positive
 * @param keep the rights that the peer does not go below, whatever it has by then
 */
record Surplus(NodeId node, ReplicaId replica, BigInteger amount, BigInteger keep) {
  private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);

  /** Returns all rights of a replica above a share. */
  static Surplus above(BigInteger share, NodeId node, ReplicaId replica, BoundedCounter counter) {
    return new Surplus(node, replica, counter.exactRights(replica).subtract(share), share);
  }

  Surplus atMost(BigInteger limit) {
    return new Surplus(node, replica, amount.min(limit), keep);
  }

  /** Returns one request for each generation that the rights are in. The local replica gets an id if it needs one. */
  List<RightsQuestion> requests(ReplicaUpdater local) {
    List<RightsQuestion> requests = new ArrayList<>(1);
    BigInteger rest = amount;
    for (BoundedCounter generation : ((BoundedCounter) local.state()).beginnings()) {
      BigInteger part = rest.min(generation.exactRights(replica));
      if (part.signum() > 0) {
        ReplicaId self = local.claim();
        EscrowRow row = generation.rows().get(replica);
        long given = row == null ? 0 : row.given().getOrDefault(self, 0L);
        long total = part.add(BigInteger.valueOf(given)).min(MAX).longValue();
        requests.add(new RightsQuestion(
            node,
            local.key(),
            generation.era(),
            self,
            total,
            OptionalLong.of(keep.min(MAX).longValue())));
        rest = rest.subtract(part);
      }
    }
    return requests;
  }
}
