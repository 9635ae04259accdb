package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.identity.NodeId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A pure state machine for continuous spreading: a replica with less than three quarters of an even
 * share requests the rest of that share from the peers that have more.
 *
 * <p>Invariant: a peer that runs the function keeps at least the share that the requester aims for.
 * Every transfer therefore reduces the differences, and transfers end when the counter is unused.
 */
final class Refill {

  /** A replica may lack the share divided by this number. Without that margin, most subtractions would cause a request. */
  private static final BigInteger MARGIN = BigInteger.valueOf(4);

  /** The most nodes that are asked at once. Their responses may show that many others are unreachable, or have less by now. */
  private static final int MAX_SOURCES = 8;

  private final ReplicaUpdater replica;
  private final SpreadEffects effects;
  private final Exchange exchange;

  Refill(ReplicaUpdater replica, long timeoutMs, SpreadEffects effects) {
    this.replica = replica;
    this.effects = effects;
    this.exchange = new Exchange(effects, timeoutMs);
  }

  boolean isOpen() {
    return exchange.isOpen();
  }

  /** Requests rights if the replica is short of its share. Returns true if it did. */
  boolean start(Participants participants) {
    return start(participants, new HashSet<>());
  }

  /** @param skipped the peers that gave nothing, for example because their rights belong to an id that they have lost */
  private boolean start(Participants participants, Set<NodeId> skipped) {
    List<RightsQuestion> requests = new ArrayList<>();
    List<Surplus> wanted = wanted(participants, skipped);
    wanted.forEach(surplus -> requests.addAll(surplus.requests(replica)));
    if (requests.isEmpty()) {
      return false;
    }
    BoundedCounter before = counter();
    exchange.request(requests, () -> {
      List<NodeId> unchanged = wanted.stream()
          .filter(each ->
              counter().exactRights(each.replica()).equals(before.exactRights(each.replica())))
          .map(Surplus::node)
          .toList();
      if (skipped.addAll(unchanged)) {
        start(participants, skipped);
      }
    });
    return true;
  }

  /** Returns what to request, from the largest surplus first. */
  private List<Surplus> wanted(Participants inSite, Set<NodeId> skipped) {
    BoundedCounter counter = counter();
    if (!counter.isSpreading() || !inSite.runsHere()) {
      return List.of();
    }
    Participants participants = inSite.with(effects.otherSites(), replica.key(), counter);
    List<Surplus> runners = rightsOf(participants.runners(), skipped);
    List<Surplus> sources = rightsOf(participants.others(), skipped);
    ReplicaId self = replica.replica();
    BigInteger own = self == null ? BigInteger.ZERO : counter.exactRights(self);
    long nodes = 1
        + participants.runners().stream()
            .filter(node -> !skipped.contains(node))
            .count();
    BigInteger share = own.add(sum(runners))
        .add(sum(sources))
        .divide(BigInteger.valueOf(nodes))
        .max(BigInteger.ONE);
    BigInteger missing = share.subtract(own);
    if (missing.compareTo(share.divide(MARGIN)) <= 0) {
      return List.of();
    }
    runners.forEach(all -> sources.add(Surplus.above(share, all.node(), all.replica(), counter)));
    sources.sort(Comparator.comparing(Surplus::amount).reversed());
    List<Surplus> wanted = new ArrayList<>();
    for (Surplus source : sources) {
      Surplus part = source.atMost(missing);
      if (part.amount().signum() > 0 && wanted.size() < MAX_SOURCES) {
        wanted.add(part);
        missing = missing.subtract(part.amount());
      }
    }
    return wanted;
  }

  /** Returns all rights of each node. Only the latest replica of a node can still give rights. */
  private List<Surplus> rightsOf(Set<NodeId> nodes, Set<NodeId> skipped) {
    BoundedCounter counter = counter();
    List<Surplus> rights = new ArrayList<>();
    counter.replicas().descendingSet().forEach(id -> {
      NodeId node = new NodeId(id.nodeHigh(), id.nodeLow());
      boolean isLatest =
          rights.isEmpty() || !rights.get(rights.size() - 1).node().equals(node);
      if (isLatest && nodes.contains(node) && !skipped.contains(node)) {
        rights.add(Surplus.above(BigInteger.ZERO, node, id, counter));
      }
    });
    return rights;
  }

  private static BigInteger sum(List<Surplus> rights) {
    return rights.stream().map(Surplus::amount).reduce(BigInteger.ZERO, BigInteger::add);
  }

  private BoundedCounter counter() {
    return (BoundedCounter) replica.state();
  }
}
