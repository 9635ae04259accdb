package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.types.Recipients;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operations on a bounded counter wait for other nodes, and for how long.
 */
public final class Rights {

  /** A message about the rights of one counter. */
  public sealed interface Message {}

  /** A peer responded to a request for rights, and the state in its response is joined. */
  public record Answered(long number) implements Message {}

  /** The wait for rights has timed out. */
  public record Overdue(long waits) implements Message {}

  /** A peer is about to drop its replica or to leave. */
  public record Offered(NodeId peer) implements Message {}

  /**
   * This node is leaving. The future completes once peers have its rights, or if no peer can take
   * them.
   */
  public record Leave(CompletableFuture<Void> handedOver) implements Message {}

  /** Each phase of spreading includes commits on two nodes, and a peer that misses it gets no rights. */
  private static final int SPREAD_TIMEOUTS = 2;

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final ReplicaUpdater copy;
  private final RightsFetch.Effects effects;
  private final RightsFetch fetch;
  private final Distribution distribution;
  private final Refill refill;
  private CompletableFuture<Void> over = DONE;
  private CompletableFuture<Void> handedOver = DONE;

  private Rights(
      ReplicaUpdater copy,
      NodeClock clock,
      long timeoutMs,
      RightsFetch.Effects effects,
      SpreadEffects spreading) {
    this.copy = copy;
    this.effects = effects;
    this.fetch = new RightsFetch(copy, clock, timeoutMs, effects);
    this.refill = new Refill(copy, SPREAD_TIMEOUTS * timeoutMs, spreading);
    this.distribution =
        new Distribution(copy, clock, SPREAD_TIMEOUTS * timeoutMs, spreading, () -> {
          end();
          spreading.resume();
        });
  }

  /**
   * Returns the rights handling of a replica, or null if it is not a bounded counter.
   *
   * @param timeout the longest time that operations wait for rights
   */
  public static @Nullable Rights of(
      ReplicaUpdater copy,
      NodeClock clock,
      Duration timeout,
      RightsFetch.Effects effects,
      SpreadEffects spreading) {
    return copy.state() instanceof BoundedCounter
        ? new Rights(copy, clock, timeout.toMillis(), effects, spreading)
        : null;
  }

  /**
   * Returns true if an operation must wait, either for rights or behind other waiting operations.
   */
  public boolean holds(Operation operation) {
    return !(operation instanceof GiveRights)
        && holds(operation.updates(), operation.deadline().steadyMs());
  }

  /**
   * Returns true if a peer gets no rights now, because local operations are waiting for rights too.
   * If two nodes each need the other's rights, the lower id is served first. Otherwise both would
   * give, and neither would have enough. A request that only evens out the rights never takes any from
   * waiting operations.
   */
  public boolean keepsAll(Operation operation) {
    if (!(operation instanceof GiveRights give)) {
      return false;
    }
    @Nullable ReplicaId self = copy.replica();
    return give.isBalancing()
        ? isAwaited()
        : fetch.isAwaited() && self != null && self.compareTo(give.gift().to()) < 0;
  }

  /**
   * Returns true if this part of a batch must wait. It then does not start before {@link #over}
   * completes.
   */
  public boolean holds(List<Update> updates) {
    return holds(updates, Long.MAX_VALUE);
  }

  private boolean holds(List<Update> updates, long untilMs) {
    if (isAwaited()) {
      return true;
    }
    boolean waits = !copy.isReadOnly()
        && (distribution.holds(updates) || fetch.holds(wellAddressed(updates), untilMs));
    if (waits) {
      over = new CompletableFuture<>();
    }
    return waits;
  }

  /** Leaves out the transfers that will be refused, so that they fetch no rights. */
  private List<Update> wellAddressed(List<Update> updates) {
    return updates.stream().anyMatch(distribution::isMisaddressed)
        ? updates.stream()
            .filter(update -> !distribution.isMisaddressed(update))
            .toList()
        : updates;
  }

  private boolean isAwaited() {
    return fetch.isAwaited() || distribution.isAwaited();
  }

  /** Returns the nodes to which the next updates can move rights. */
  public Recipients recipients() {
    return distribution.recipients();
  }

  /** Returns true if the updates may move rights to a peer. */
  public boolean needsPeers(List<Update> updates) {
    return distribution.needsPeers(updates);
  }

  /** Applies an operation that need not wait. If it moves rights to peers, its result waits until they have them. */
  public void perform(Operation operation, Consumer<Operation> apply) {
    List<Update> updates = operation.updates();
    if (distribution.delivers(updates)) {
      CompletableFuture<Void> delivered = new CompletableFuture<>();
      apply.accept(new DeferredReply(operation, delivered));
      var unused = deliver(updates).thenRun(() -> delivered.complete(null));
    } else {
      apply.accept(operation);
      var unused = deliver(updates);
    }
    performed(updates);
  }

  /** Sends peers the rights that applied updates have given them. The future completes once they have them, or after a timeout. */
  public CompletableFuture<Void> deliver(List<Update> updates) {
    if (!distribution.deliver(updates)) {
      return DONE;
    }
    over = new CompletableFuture<>();
    return over;
  }

  /** Requests rights if the counter spreads continuously and this replica is short of its share. Returns true if a later check may be needed. */
  public boolean refill(Participants participants) {
    return isBusy() || (!copy.isReadOnly() && refill.start(participants));
  }

  /** Returns a future that completes when the waiting operations resume. */
  public CompletableFuture<Void> over() {
    return over;
  }

  private void performed(List<Update> updates) {
    if (!handedOver.isDone() && !fetch.hasAny()) {
      handedOver.complete(null);
    }
    if (!fetch.isOpen()
        && !copy.isReadOnly()
        && updates.stream().anyMatch(Update.CounterSubtract.class::isInstance)) {
      fetch.lookAhead();
    }
  }

  /** Handles a message. Returns true if the waiting operations resume. */
  public boolean goOnAfter(Message message) {
    if (message instanceof Offered offered) {
      if (!copy.isReadOnly()) {
        fetch.offered(offered.peer());
      }
      return false;
    }
    if (message instanceof Leave leave) {
      handedOver = leave.handedOver();
      if (!offer(effects.successors())) {
        handedOver.complete(null);
      }
      return false;
    }
    boolean goesOn = message instanceof Answered answered
        ? fetch.answered(answered.number())
        : fetch.overdue(((Overdue) message).waits());
    if (goesOn) {
      end();
    }
    return goesOn;
  }

  /** Returns true if a request, a wait for rights or a handover is pending. */
  public boolean isBusy() {
    return fetch.isOpen() || refill.isOpen() || isAwaited() || !handedOver.isDone();
  }

  /** Ends the current wait. */
  public void end() {
    over.complete(null);
  }

  /**
   * Returns true if an unwanted replica must stay because its rights would be lost with it. Offers
   * the rights to the peers that want the replica.
   */
  public boolean keep(Holders holders) {
    if (fetch.isOpen() || refill.isOpen()) {
      return true;
    }
    return !holders.wantedHere() && offer(holders.wanting());
  }

  /** Offers this replica's rights to some nodes. Returns true if there are both rights and nodes. */
  private boolean offer(Collection<NodeId> nodes) {
    if (!fetch.hasAny()) {
      return false;
    }
    nodes.forEach(effects::offer);
    return !nodes.isEmpty();
  }
}
