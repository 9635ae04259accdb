package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operations on a bounded counter wait for rights from other nodes, and for how long.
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

  private final ReplicaUpdater copy;
  private final RightsFetch.Effects effects;
  private final RightsFetch fetch;
  private CompletableFuture<Void> over = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);

  private Rights(ReplicaUpdater copy, RightsFetch.Effects effects, RightsFetch fetch) {
    this.copy = copy;
    this.effects = effects;
    this.fetch = fetch;
  }

  /**
   * Returns the rights handling of a replica, or null if it is not a bounded counter.
   *
   * @param timeout the longest time that operations wait
   */
  public static @Nullable Rights of(
      ReplicaUpdater copy, NodeClock clock, Duration timeout, RightsFetch.Effects effects) {
    return copy.state() instanceof BoundedCounter
        ? new Rights(copy, effects, new RightsFetch(copy, clock, timeout.toMillis(), effects))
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
   * give, and neither would have enough.
   */
  public boolean keepsAll(Operation operation) {
    @Nullable ReplicaId self = copy.replica();
    return operation instanceof GiveRights give
        && fetch.isAwaited()
        && self != null
        && self.compareTo(give.gift().to()) < 0;
  }

  /**
   * Returns true if this part of a batch must wait. It then does not start before {@link #over}
   * completes.
   */
  public boolean holds(List<Update> updates) {
    return holds(updates, Long.MAX_VALUE);
  }

  private boolean holds(List<Update> updates, long untilMs) {
    boolean waited = fetch.isAwaited();
    boolean waits = fetch.holds(updates, untilMs);
    if (waits && !waited) {
      over = new CompletableFuture<>();
    }
    return waits;
  }

  /** Returns a future that completes when the waiting operations resume. */
  public CompletableFuture<Void> over() {
    return over;
  }

  public void performed(Operation operation) {
    if (!handedOver.isDone() && !fetch.hasAny()) {
      handedOver.complete(null);
    }
    if (!fetch.isOpen()
        && operation.updates().stream().anyMatch(Update.CounterSubtract.class::isInstance)) {
      fetch.lookAhead();
    }
  }

  /** Handles a message. Returns true if the waiting operations resume. */
  public boolean goOnAfter(Message message) {
    if (message instanceof Offered offered) {
      fetch.offered(offered.peer());
      return false;
    }
    if (message instanceof Leave leave) {
      handedOver = leave.handedOver();
      if (!offer(effects.holders())) {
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
    return fetch.isOpen() || fetch.isAwaited() || !handedOver.isDone();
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
    if (fetch.isOpen()) {
      return true;
    }
    return !holders.wantedHere() && offer(holders);
  }

  /**
   * Offers this replica's rights to the peers that run the function. Returns true if there are both
   * rights and such peers.
   */
  private boolean offer(Holders holders) {
    if (!fetch.hasAny()) {
      return false;
    }
    holders.wanting().forEach(effects::offer);
    return !holders.wanting().isEmpty();
  }
}
