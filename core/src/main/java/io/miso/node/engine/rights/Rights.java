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

/** What operations on a bounded counter have to do with rights that are elsewhere: which wait for some, and for how long. */
public final class Rights {

  /** Of the rights of one counter. */
  public sealed interface Message {}

  /** A question was answered, and what came with it is joined. */
  public record Answered(long number) implements Message {}

  /** Operations waited for long enough. */
  public record Overdue(long waits) implements Message {}

  /** A peer is about to drop its copy, or to leave. */
  public record Offered(NodeId peer) implements Message {}

  /** This node leaves; completes once others have its rights, or where there is nobody to take them. */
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
   * Of a copy; null where that is of another type.
   *
   * @param timeout how long operations wait at most
   */
  public static @Nullable Rights of(
      ReplicaUpdater copy, NodeClock clock, Duration timeout, RightsFetch.Effects effects) {
    return copy.state() instanceof BoundedCounter
        ? new Rights(copy, effects, new RightsFetch(copy, clock, timeout.toMillis(), effects))
        : null;
  }

  /** Whether an operation has to wait: for rights, or behind others that do. */
  public boolean holds(Operation operation) {
    return !(operation instanceof GiveRights)
        && holds(operation.updates(), operation.deadline().steadyMs());
  }

  /**
   * Whether a peer gets nothing now, since operations here wait for rights as well. Where two nodes need what the other has, the one with the lower id is served
   * first: else both would give, and neither had enough.
   */
  public boolean keepsAll(Operation operation) {
    @Nullable ReplicaId self = copy.replica();
    return operation instanceof GiveRights give
        && fetch.isAwaited()
        && self != null
        && self.compareTo(give.gift().to()) < 0;
  }

  /** Whether the part of a batch has to wait: it is not begun before {@link #over}. */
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

  /** Completes when what waits goes on. */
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

  /** Takes a message. Tells whether what waits goes on. */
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

  /** Whether somebody waits for an answer or for rights, here or elsewhere. */
  public boolean isBusy() {
    return fetch.isOpen() || fetch.isAwaited() || !handedOver.isDone();
  }

  /** Nobody waits any more. */
  public void end() {
    over.complete(null);
  }

  /** Whether a copy that is not wanted here has to stay, since rights would be lost with it: it is offered to those who want it. */
  public boolean keep(Holders holders) {
    if (fetch.isOpen()) {
      return true;
    }
    return !holders.wantedHere() && offer(holders);
  }

  /** Tells those who run the function that they may ask for what is here; answers whether there is anything, and anybody. */
  private boolean offer(Holders holders) {
    if (!fetch.hasAny()) {
      return false;
    }
    holders.wanting().forEach(effects::offer);
    return !holders.wanting().isEmpty();
  }
}
