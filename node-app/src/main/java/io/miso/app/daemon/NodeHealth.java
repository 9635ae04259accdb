package io.miso.app.daemon;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The state behind a node's health checks. It is an extension because Akka Management creates the
 * checks itself and passes them only the actor system.
 */
final class NodeHealth implements Extension {
  private static final Id ID = new Id();

  private record Conditions(
      CompletionStage<?> firstRound, BooleanSupplier full, BooleanSupplier answered) {}

  private volatile Conditions conditions =
      new Conditions(new CompletableFuture<>(), () -> false, () -> true);

  static NodeHealth of(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Sets the conditions under which {@code /ready} returns 200.
   *
   * @param full whether the heap is full; the response then says so but is still 200, because data
   *     cannot be deleted from a node that gets no calls
   * @param answered whether this node or its successor serves clients
   */
  void readyAfter(CompletionStage<?> firstRound, BooleanSupplier full, BooleanSupplier answered) {
    conditions = new Conditions(firstRound, full, answered);
  }

  boolean isFull() {
    return conditions.full().getAsBoolean();
  }

  private boolean isReady() {
    CompletableFuture<?> round = conditions.firstRound().toCompletableFuture();
    return round.isDone()
        && !round.isCompletedExceptionally()
        && conditions.answered().getAsBoolean();
  }

  /** The readiness check, named in {@code reference.conf} and created by Akka Management. */
  public static final class Ready implements Supplier<CompletionStage<Boolean>> {
    private final NodeHealth health;

    public Ready(ActorSystem system) {
      this.health = NodeHealth.of(system);
    }

    @Override
    public CompletionStage<Boolean> get() {
      return CompletableFuture.completedFuture(health.isReady());
    }
  }

  private static final class Id extends AbstractExtensionId<NodeHealth> {
    @Override
    public NodeHealth createExtension(ExtendedActorSystem system) {
      return new NodeHealth();
    }
  }
}
