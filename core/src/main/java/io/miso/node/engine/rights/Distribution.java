package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.types.Recipients;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Update;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A pure state machine for the messages around a caller's spread or transfer
 * (docs/adr/0025-beginnings-and-rights.md). The update itself is a local write. Its phases are:
 *
 * <ol>
 *   <li>Invite: the peers receive the state, and report their replica ids.
 *   <li>Gather, only for a spread: this node requests the rights that peers have above their share.
 *   <li>Prepared: the update is applied, and gives rights to the reported ids.
 *   <li>Deliver: the peers receive the new state, and then the caller gets the result.
 * </ol>
 *
 * Operations on the counter wait in every phase but the third. A peer that does not respond is left out.
 */
final class Distribution {

  /** The time in which a waiting operation must use the reported ids, apart from a wait for rights. A batch runs again only after other messages. */
  private static final long PREPARED_MS = 5_000;

  /**
   * The peers that updates need.
   *
   * @param spreads true if one of the updates divides the rights
   */
  private record Need(Set<NodeId> peers, boolean spreads) {
    private static final Need NONE = new Need(Set.of(), false);

    private boolean covers(Need other) {
      return peers.containsAll(other.peers) && (spreads || !other.spreads);
    }

    private Need plus(Need other) {
      Set<NodeId> all = new TreeSet<>(peers);
      all.addAll(other.peers);
      return new Need(all, spreads || other.spreads);
    }
  }

  private record Prepared(
      Need need, Map<NodeId, ReplicaId> accepted, List<ReplicaId> runners, long untilMs) {
    private static final Prepared NONE = new Prepared(Need.NONE, Map.of(), List.of(), 0);
  }

  private final ReplicaUpdater replica;
  private final NodeClock clock;
  private final SpreadEffects effects;
  private final Exchange exchange;

  /** The length of the prepared phase. It outlasts a wait for rights, or the two waits could alternate for ever. */
  private final long preparedMs;

  private final Runnable ended;
  private Prepared prepared = Prepared.NONE;

  /** @param ended runs when a wait ends */
  Distribution(
      ReplicaUpdater replica,
      NodeClock clock,
      long timeoutMs,
      SpreadEffects effects,
      Runnable ended) {
    this.replica = replica;
    this.clock = clock;
    this.effects = effects;
    this.exchange = new Exchange(effects, timeoutMs);
    this.preparedMs = PREPARED_MS + timeoutMs;
    this.ended = ended;
  }

  boolean isAwaited() {
    return exchange.isOpen();
  }

  Recipients recipients() {
    Prepared now = prepared();
    return new Recipients(effects.ownName(), effects::peersNamed, now.accepted(), now.runners());
  }

  /** Returns true if the updates may move rights to a peer. */
  boolean needsPeers(List<Update> updates) {
    return !need(updates).peers().isEmpty();
  }

  /** Returns true if the update names a node that is unknown or ambiguous, and will be refused. */
  boolean isMisaddressed(Update update) {
    return update instanceof Update.RightsTransferByName transfer
        && (effects.peersNamed(transfer.to()).size() != 1
            || transfer.to().equals(effects.ownName()));
  }

  /** Returns true if the updates must wait for peers, and then invites them. */
  boolean holds(List<Update> updates) {
    Need need = need(updates);
    if (need.peers().isEmpty() || prepared().need().covers(need)) {
      return false;
    }
    // Batches resume in any order. If each replaced what the other has prepared, neither would end.
    Need both = need.plus(prepared().need());
    exchange.invite(both.peers(), accepted -> gather(both, accepted));
    return true;
  }

  private void gather(Need need, Map<NodeId, ReplicaId> accepted) {
    Map<NodeId, ReplicaId> runners = new TreeMap<>(accepted);
    runners.keySet().retainAll(participants().runners());
    for (OtherSites.Child child : effects.otherSites().children(replica.key())) {
      ReplicaId gateway = accepted.get(child.gateway());
      if (gateway != null && child.members().stream().noneMatch(runners::containsKey)) {
        runners.put(child.gateway(), gateway);
      }
    }
    Runnable prepare = () -> {
      prepared = new Prepared(
          need, accepted, List.copyOf(runners.values()), clock.steadyMillis() + preparedMs);
      ended.run();
    };
    List<RightsQuestion> requests =
        need.spreads() && replica.state().isLive() ? requests(accepted, runners) : List.of();
    if (requests.isEmpty()) {
      prepare.run();
    } else {
      exchange.request(requests, prepare);
    }
  }

  private List<RightsQuestion> requests(
      Map<NodeId, ReplicaId> accepted, Map<NodeId, ReplicaId> runners) {
    BoundedCounter counter = (BoundedCounter) replica.state();
    ReplicaId self = replica.claim();
    List<ReplicaId> sharing = new ArrayList<>(runners.values());
    sharing.add(self);
    Map<ReplicaId, BigInteger> shares = counter.shares(
        counter.exactRights(accepted.values()).add(counter.exactRights(self)), sharing);
    List<RightsQuestion> requests = new ArrayList<>();
    new TreeMap<>(accepted)
        .forEach((node, id) -> requests.addAll(
            Surplus.above(shares.getOrDefault(id, BigInteger.ZERO), node, id, counter)
                .requests(replica)));
    return requests;
  }

  /** Returns true if the result of the updates waits for {@link #deliver}. */
  boolean delivers(List<Update> updates) {
    return !prepared().accepted().isEmpty() && needsPeers(updates);
  }

  /** Ends the prepared phase if the applied updates used it, and sends the peers their rights. Returns true if operations must wait for that. */
  boolean deliver(List<Update> updates) {
    if (!needsPeers(updates)) {
      return false;
    }
    Set<NodeId> peers = new TreeSet<>(prepared().accepted().keySet());
    prepared = Prepared.NONE;
    if (!peers.isEmpty()) {
      exchange.invite(peers, accepted -> ended.run());
    }
    return !peers.isEmpty();
  }

  private Prepared prepared() {
    return clock.steadyMillis() < prepared.untilMs() ? prepared : Prepared.NONE;
  }

  private Need need(List<Update> updates) {
    if (updates.stream().noneMatch(Update.OfRights.class::isInstance)) {
      return Need.NONE;
    }
    Set<NodeId> peers = new TreeSet<>();
    boolean spreads = false;
    for (Update update : updates) {
      if (update instanceof Update.RightsTransfer transfer) {
        peers.add(transfer.to());
      } else if (update instanceof Update.RightsTransferByName transfer
          && !isMisaddressed(update)) {
        peers.addAll(effects.peersNamed(transfer.to()));
      } else if (update instanceof Update.Spread spread) {
        spreads |= spread.mode() != Update.Spread.Mode.STOP;
      }
    }
    if (spreads) {
      Participants participants = participants();
      peers.addAll(participants.runners());
      Participants.nodesIn((BoundedCounter) replica.state()).stream()
          .filter(participants.others()::contains)
          .forEach(peers::add);
      effects.otherSites().children(replica.key()).forEach(child -> peers.add(child.gateway()));
    }
    return new Need(peers, spreads);
  }

  private Participants participants() {
    return effects.participants().with(effects.otherSites(), replica.key(), (BoundedCounter)
        replica.state());
  }
}
