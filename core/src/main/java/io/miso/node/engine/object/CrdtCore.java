package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.loop.Actor;
import io.miso.node.engine.loop.Usage;
import io.miso.node.engine.object.LifeCycle.Event;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.rights.RightsFetch;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.rights.SpreadEffects;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.types.Recipients;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.runtime.Core;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The core of an active CRDT's actor. It owns the CRDT's debounce timer and, for a bounded counter,
 * the requests for rights and the operations that wait for them.
 *
 * <p>A passivated bounded counter uses an instance without an actor to check its rights. The actor
 * starts only if that leads to a request to a peer.
 */
public final class CrdtCore implements Core<CrdtCommand>, RightsFetch.Effects, SpreadEffects {
  private final Replica replica;
  private final Shard shard;
  private final Deque<Request.OnCrdt> waiting = new ArrayDeque<>(0);

  /** Null unless the CRDT is a bounded counter. */
  private final @Nullable Rights rights;

  private @Nullable Actor<CrdtCommand> actor;
  private @Nullable Debouncer debouncer;

  CrdtCore(Replica replica) {
    this.replica = replica;
    this.shard = replica.object().shard();
    this.rights = Rights.of(
        replica.updater(), shard.clock, shard.scope.settings().restore().timeout(), this, this);
  }

  /** Returns the core of a bounded counter that may need rights from peers; null for any other replica. */
  public static @Nullable CrdtCore withRights(Replica replica) {
    if (replica.type() != CrdtType.BOUNDED_COUNTER) {
      return null;
    }
    return replica.actor() == null && replica.hasContent()
        ? new CrdtCore(replica)
        : replica.actor();
  }

  /** Returns the nodes to which the next updates of a bounded counter can move rights. */
  static Recipients recipients(Replica replica) {
    return requireNonNull(
            (replica.actor() == null ? new CrdtCore(replica) : replica.actor()).rights)
        .recipients();
  }

  /**
   * Creates a bounded counter with the value 0 if the updates would fill it and then move rights.
   * Without content, neither this node nor a peer keeps a replica id. Returns true if it did.
   */
  public static boolean createForPeers(Replica replica, List<Update> updates) {
    if (replica.hasContent()
        || updates.stream().noneMatch(Update.CounterAdd.class::isInstance)
        || !requireNonNull(new CrdtCore(replica).rights).needsPeers(updates)) {
      return false;
    }
    Changes changes = replica.updater().begin(replica);
    // If this is refused, the caller's own addition is refused for the same reason.
    boolean created = changes.make(new Update.CounterAdd(1)) == null
        && changes.make(new Update.CounterSubtract(1)) == null;
    if (created) {
      replica.updater().commit(changes);
    }
    return created;
  }

  /** Returns the actor, and activates the replica if necessary. */
  Actor<CrdtCommand> activate() {
    if (actor == null) {
      actor = new Actor<>(shard.clock, this);
      replica.object().activate().adopt(this);
      replica.on(Event.ACTIVATE);
      replica.setActor(this);
      replica.unpack();
      replica.usage = Usage.plus(replica.usage, 0, shard.clock.steadyMillis());
    }
    return actor;
  }

  Actor<CrdtCommand> actor() {
    return requireNonNull(actor, "the CRDT was never activated");
  }

  @Override
  public String subject() {
    return replica.type().label() + " " + replica.key().name();
  }

  /** Passivates the replica if it is idle. Returns true if it did. */
  boolean passivateIfIdle(boolean urgent) {
    if (debouncer != null
        || (rights != null && rights.isBusy())
        || !(urgent || Usage.isIdle(replica.usage, shard.clock.steadyMillis()))) {
      return false;
    }
    replica.setActor(null);
    replica.on(Event.PASSIVATE);
    replica.packIfSmall();

    if (!replica.hasContent()) {
      replica.on(Event.EMPTY);
    }
    replica.object().reconsider(replica);
    return true;
  }

  Debouncer debouncer(Duration interval) {
    if (debouncer == null) {
      debouncer = new Debouncer(
          shard, activate(), CrdtCommand.SendChanges::new, interval, () -> debouncer = null);
    }
    return debouncer;
  }

  /** Applies an operation to a bounded counter, or queues it until peers have sent rights. */
  void applyWithRights(Request.OnCrdt request) {
    Rights own = requireNonNull(rights);
    Operation operation = request.operation();
    if (own.keepsAll(operation)) {
      operation.refuse(new Refused(Reason.RIGHTS, "", "this node is waiting for rights itself"));
    } else if (!own.holds(operation)) {
      own.perform(operation, ready -> replica.object().perform(replica, ready));
      if (operation instanceof GiveRights gift && !gift.isBalancing()) {
        shard.balancer.postpone(replica);
      }
    } else if (waiting.size() < shard.scope.settings().limits().stashedOperations()) {
      waiting.add(request);
      shard.scope.observer().waits(waiting.size());
    } else {
      operation.refuse(shard.scope.queueFull(waiting.size(), "rights from peers"));
    }
  }

  /** Starts to fetch the rights that the updates lack. Returns the end of that wait; empty if they need not wait. */
  public Optional<CompletableFuture<Void>> awaitRights(List<Update> updates) {
    Rights own = requireNonNull(rights);
    return own.holds(updates) ? Optional.of(own.over()) : Optional.empty();
  }

  /** See {@link Rights#deliver}. */
  public CompletableFuture<Void> deliverRights(List<Update> updates) {
    return requireNonNull(rights).deliver(updates);
  }

  /** See {@link Rights#refill}. */
  boolean refill(Participants participants) {
    return requireNonNull(rights).refill(participants);
  }

  /** Ignores the answers and timers that arrive after the passivation. */
  @Override
  public void handle(CrdtCommand message) {
    if (replica.actor() == this || message instanceof CrdtCommand.Stop) {
      message.applyTo(this);
    }
  }

  public void handle(Rights.Message message) {
    Rights own = requireNonNull(rights);
    if (own.goOnAfter(message)) {
      resume();
    }
    if (own.isBusy()) {
      activate();
    }
  }

  @Override
  public void resume() {
    for (int left = waiting.size(); left > 0; left--) {
      replica.object().applyNow(replica, waiting.remove());
    }
    replica.object().settle(replica);
  }

  /** Returns true if dropping the replica would lose rights; they are then offered to the peers. */
  public boolean keepsRights(Holders holders) {
    return requireNonNull(rights).keep(holders);
  }

  void refuseWaiting(Refused refused) {
    waiting.forEach(request -> request.refuse(refused));
    waiting.clear();
    if (rights != null) {
      rights.end();
    }
  }

  @Override
  public void ask(RightsQuestion question, long number) {
    send(question, new CrdtCommand.RightsFetched(new Rights.Answered(number)));
  }

  @Override
  public void request(RightsQuestion question, Runnable then) {
    send(question, new CrdtCommand.ExchangeAnswered(question, then));
  }

  /** The asker's replica id is on disk before a peer learns it, because a crash would otherwise lose the rights given to it. */
  private void send(RightsQuestion question, CrdtCommand whenAnswered) {
    activate();
    Runnable answered = () -> tellIfActive(whenAnswered);
    Runnable ask = () -> shard.scope.replication().askForRights(question, answered);
    if (question.asker().equals(replica.durable().replica())) {
      ask.run();
    } else {
      shard.scope.durability().whenSaved(ask);
    }
  }

  @Override
  public void invite(NodeId peer, Consumer<@Nullable ReplicaId> answered) {
    activate();
    replica.share();
    shard
        .scope
        .durability()
        .whenSaved(() -> shard
            .scope
            .replication()
            .inviteToRights(
                peer,
                replica.key(),
                id -> tellIfActive(new CrdtCommand.InvitationAnswered(peer, id, answered))));
  }

  @Override
  public void startDeadline(long ms, long wait) {
    activate()
        .tellAfter(
            Rights.Overdue.class,
            Duration.ofMillis(ms),
            new CrdtCommand.RightsFetched(new Rights.Overdue(wait)));
  }

  @Override
  public void schedule(Object owner, long delayMs, Runnable action) {
    activate()
        .tellAfter(owner, Duration.ofMillis(delayMs), new CrdtCommand.ExchangeTimedOut(action));
  }

  /** Thread-safe. */
  private void tellIfActive(CrdtCommand message) {
    shard.tell(() -> {
      if (replica.actor() == this) {
        actor().tell(message);
      }
    });
  }

  @Override
  public Participants participants() {
    return shard.scope.replication().participants(replica.key().object().function(), false);
  }

  @Override
  public List<NodeId> peersNamed(String name) {
    return shard.scope.replication().peersNamed(name);
  }

  @Override
  public String ownName() {
    return shard.scope.settings().nodeName();
  }

  /** The last node of a site keeps its rights if it has storage, so that it can sell after a restart without its uplink. */
  @Override
  public Collection<NodeId> successors() {
    ObjectKey object = replica.key().object();
    Collection<NodeId> peers =
        shard.scope.replication().holders(object.function()).wanting();
    return !peers.isEmpty() || shard.scope.durability().keeps()
        ? peers
        : otherSites().parent(replica.key()).stream().toList();
  }

  @Override
  public OtherSites otherSites() {
    return shard.scope.replication().otherSites();
  }

  @Override
  public void offer(NodeId peer) {
    shard.scope.replication().offerRights(peer, replica.key());
  }
}
