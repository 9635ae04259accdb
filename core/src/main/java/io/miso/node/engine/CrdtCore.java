package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.LifeCycle.Event;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.rights.RightsFetch;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The child actor of an active CRDT. It owns the CRDT's debounce timer and, for a bounded counter,
 * the requests for rights and the operations that wait for them.
 *
 * <p>A passivated bounded counter uses an instance without an actor to check its rights. The actor
 * starts only if that leads to a request to a peer.
 */
final class CrdtCore implements RightsFetch.Effects {
  private final Replica replica;
  private final Shard shard;
  private final Deque<Request.OnCrdt> waiting = new ArrayDeque<>(0);

  /** Null unless the CRDT is a bounded counter. */
  private final @Nullable Rights rights;

  private @Nullable Actor actor;
  private @Nullable Debouncer debouncer;

  CrdtCore(Replica replica) {
    this.replica = replica;
    this.shard = replica.object.shard();
    this.rights = Rights.of(
        replica.updater(), shard.clock, shard.scope.settings().restore().timeout(), this);
  }

  /** Returns the core of a bounded counter that may need rights from peers; null for any other replica. */
  static @Nullable CrdtCore withRights(Replica replica) {
    if (replica.key().type() != CrdtType.BOUNDED_COUNTER) {
      return null;
    }
    return replica.actor == null && replica.hasContent() ? new CrdtCore(replica) : replica.actor;
  }

  /** Returns the actor, and activates the replica if necessary. */
  Actor activate() {
    if (actor == null) {
      actor = replica.object.activate().startChild(this);
      replica.on(Event.ACTIVATE);
      replica.actor = this;
      replica.usage = Usage.plus(replica.usage, 0, shard.clock.steadyMillis());
    }
    return actor;
  }

  /** Stops the actor if it is idle. Returns true if it did. */
  boolean passivateIfIdle(boolean urgent) {
    if (debouncer != null
        || (rights != null && rights.isBusy())
        || !(urgent || Usage.isIdle(replica.usage, shard.clock.steadyMillis()))) {
      return false;
    }
    requireNonNull(actor).stop();
    replica.actor = null;
    replica.on(Event.PASSIVATE);
    if (!replica.hasContent()) {
      replica.on(Event.EMPTY);
    }
    replica.object.reconsider(replica);
    return true;
  }

  Debouncer debouncer(Duration interval) {
    if (debouncer == null) {
      debouncer = new Debouncer(shard, activate(), interval, () -> debouncer = null);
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
      replica.object.perform(replica, operation);
      own.performed(operation);
    } else if (waiting.size() < shard.scope.settings().limits().stashedOperations()) {
      waiting.add(request);
      shard.scope.observer().waits(waiting.size());
    } else {
      operation.refuse(shard.scope.queueFull(waiting.size(), "rights from peers"));
    }
  }

  /** Starts to fetch the rights that the updates lack. Returns the end of that wait; empty if they need not wait. */
  Optional<CompletableFuture<Void>> awaitRights(List<Update> updates) {
    Rights own = requireNonNull(rights);
    return own.holds(updates) ? Optional.of(own.over()) : Optional.empty();
  }

  void handle(Rights.Message message) {
    Rights own = requireNonNull(rights);
    if (own.goOnAfter(message)) {
      for (int left = waiting.size(); left > 0; left--) {
        replica.object.applyNow(replica, waiting.remove());
      }
      replica.object.settle(replica);
    }
    if (own.isBusy()) {
      activate();
    }
  }

  /** Returns true if dropping the replica would lose rights; they are then offered to the peers. */
  boolean keepsRights(Holders holders) {
    return requireNonNull(rights).keep(holders);
  }

  void refuseWaiting(Refused refused) {
    waiting.forEach(request -> request.refuse(refused));
    waiting.clear();
    if (rights != null) {
      rights.end();
    }
  }

  /** The asker's replica id is on disk before a peer learns it, because a crash would otherwise lose the rights given to it. */
  @Override
  public void ask(RightsQuestion question, long number) {
    Actor own = activate();
    Runnable answered = () -> shard.tell(() -> {
      if (replica.actor == this) {
        own.tell(() -> handleIfActive(new Rights.Answered(number)));
      }
    });
    Runnable ask = () -> shard.scope.replication().askForRights(question, answered);
    if (question.asker().equals(replica.durable().replica())) {
      ask.run();
    } else {
      shard.scope.durability().whenSaved(ask);
    }
  }

  @Override
  public void startDeadline(long ms, long wait) {
    activate()
        .tellAfter(
            Rights.Overdue.class,
            Duration.ofMillis(ms),
            () -> handleIfActive(new Rights.Overdue(wait)));
  }

  private void handleIfActive(Rights.Message message) {
    if (replica.actor == this) {
      handle(message);
    }
  }

  @Override
  public Holders holders() {
    return shard.scope.replication().holders(replica.key().object().function());
  }

  @Override
  public void offer(NodeId peer) {
    shard.scope.replication().offerRights(peer, replica.key());
  }
}
