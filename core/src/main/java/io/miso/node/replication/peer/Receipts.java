package io.miso.node.replication.peer;

import io.miso.node.engine.loop.Countdowns;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets replies wait until the peers that may serve a caller's next read have its writes. It runs in the actor of {@link PeersCore}. Replies that arrive during a round
 * share the next one. A peer that misses a deadline delays no further reply until it has caught up with that round.
 */
public final class Receipts {
  /** Covers a round trip and the peer's commit. */
  private static final long NEAR_MS = 250;

  /** The node that has relayed a write may be far away. This also limits the wait for the local commit. */
  private static final long MAX_MS = 1_000;

  private record Audience(String function, @Nullable NodeId origin) {}

  private static final class Round {
    private final Set<ObjectKey> objects = new LinkedHashSet<>();
    private final List<Runnable> replies = new ArrayList<>();
    private final Set<FetchTarget> awaited = new HashSet<>();
    private boolean coversDatabases;
    private boolean isOver;
  }

  private final PeerScope scope;
  private final PeerTable table;
  private final Runner<Consumer<PeersCore>> runner;

  /** The next round of each audience that has one running. */
  private final Map<Audience, Round> next = new HashMap<>();

  Receipts(PeerScope scope, PeerTable table, Runner<Consumer<PeersCore>> runner) {
    this.scope = scope;
    this.table = table;
    this.runner = runner;
  }

  /**
   * Waits for this node's earlier writes to an object. It waits for the near peers if the settings list the function.
   *
   * @param object a database stands for all databases of its function
   * @param origin a further peer to wait for
   * @param reply must only send a message
   */
  public void await(ObjectKey object, @Nullable NodeId origin, Runnable reply) {
    Audience audience = new Audience(object.function(), origin);
    boolean isIdle = !next.containsKey(audience);
    Round round = next.computeIfAbsent(audience, same -> new Round());
    round.replies.add(reply);
    if (object.isDatabase()) {
      round.coversDatabases = true;
    } else {
      round.objects.add(object);
    }
    if (isIdle) {
      startNext(audience);
    }
  }

  private void startNext(Audience audience) {
    Round round = Objects.requireNonNull(next.remove(audience));
    if (round.replies.isEmpty()
        || peers(audience).isEmpty()
        || scope.durability().refusal().isPresent()) {
      round.replies.forEach(Runnable::run);
      return;
    }
    next.put(audience, new Round());
    runner.tellAfter(audience, Duration.ofMillis(MAX_MS), peers -> finish(audience, round));
    Runnable flushed = Countdowns.of(
        round.objects.size() + (round.coversDatabases ? 1 : 0),
        () -> runner.tell(peers -> ask(audience, round)));
    round.objects.forEach(object -> scope.objects().flush(object, null, flushed));
    if (round.coversDatabases) {
      scope.objects().flushDatabases(List.of(audience.function()), flushed);
    }
  }

  private Map<FetchTarget, Mailbox<PeerCore.Command>> peers(Audience audience) {
    boolean waitsForNear = scope.settings().functions().waitForNear().contains(audience.function());
    Map<FetchTarget, Mailbox<PeerCore.Command>> peers = new LinkedHashMap<>();
    for (NodeId node : scope.directory().view().interestedPeers(audience.function())) {
      FetchTarget target = table.fetchTarget(node);
      Mailbox<PeerCore.Command> actor = table.get(node);
      if (target != null
          && actor != null
          && !target.owesReceipt()
          && (node.equals(audience.origin()) || (waitsForNear && target.isNearAndConnected()))) {
        peers.put(target, actor);
      }
    }
    return peers;
  }

  /** The flushed changes have reached the peers' outboxes, because their messages came first. */
  private void ask(Audience audience, Round round) {
    if (round.isOver) {
      return;
    }
    Predicate<CrdtKey> covers = key -> key.object().isDatabase()
        ? round.coversDatabases && key.object().function().equals(audience.function())
        : round.objects.contains(key.object());
    peers(audience).forEach((target, actor) -> {
      round.awaited.add(target);
      Consumer<Boolean> ended =
          isAcknowledged -> runner.tell(peers -> answered(audience, round, target));
      actor.tell(core -> core.peer().awaitQueued(covers, ended, scope.clock().steadyMillis()));
    });
    if (round.awaited.isEmpty()) {
      finish(audience, round);
    } else {
      runner.tellAfter(
          audience,
          Duration.ofMillis(audience.origin() == null ? NEAR_MS : MAX_MS),
          peers -> finish(audience, round));
    }
  }

  private void answered(Audience audience, Round round, FetchTarget peer) {
    round.awaited.remove(peer);
    if (round.isOver) {
      peer.setOwesReceipt(false);
    } else if (round.awaited.isEmpty()) {
      finish(audience, round);
    }
  }

  private void finish(Audience audience, Round round) {
    runner.cancel(audience);
    round.isOver = true;
    round.awaited.forEach(peer -> peer.setOwesReceipt(true));
    round.replies.forEach(Runnable::run);
    round.replies.clear();
    startNext(audience);
  }
}
