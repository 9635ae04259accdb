package io.miso.app.daemon;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.Optional;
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

  /** Each failure is the reason for a probe's response; empty if the probe succeeds. */
  private record Conditions(
      Supplier<Optional<String>> livenessFailure,
      Supplier<Optional<String>> readinessFailure,
      BooleanSupplier full) {}

  private static final Optional<String> STARTING = Optional.of("the node is starting");

  private volatile Conditions conditions =
      new Conditions(Optional::empty, () -> STARTING, () -> false);

  private volatile boolean isRestarting;

  static NodeHealth of(ActorSystem system) {
    return ID.get(system);
  }

  /** Makes a node that is still starting report ready. */
  void reportReady() {
    follow(Optional::empty, Optional::empty, () -> false);
  }

  /**
   * Sets the sources of the probes' results.
   *
   * @param full whether the heap is full; {@code /ready} then says so but is still 200, because data
   *     cannot be deleted from a node that gets no calls
   */
  void follow(
      Supplier<Optional<String>> livenessFailure,
      Supplier<Optional<String>> readinessFailure,
      BooleanSupplier full) {
    conditions = new Conditions(livenessFailure, readinessFailure, full);
  }

  void setRestarting(boolean restarting) {
    isRestarting = restarting;
  }

  /** Returns true while the node starts in place of its own earlier process. Its clients then have no other daemon, and its port holds their calls. */
  boolean isRestarting() {
    return isRestarting;
  }

  boolean isFull() {
    return conditions.full().getAsBoolean();
  }

  Optional<String> livenessFailure() {
    return conditions.livenessFailure().get();
  }

  Optional<String> readinessFailure() {
    return conditions.readinessFailure().get();
  }

  /** The liveness check, named in {@code reference.conf} and created by Akka Management. */
  public static final class Alive implements Supplier<CompletionStage<Boolean>> {
    private final NodeHealth health;

    public Alive(ActorSystem system) {
      this.health = NodeHealth.of(system);
    }

    @Override
    public CompletionStage<Boolean> get() {
      return CompletableFuture.completedFuture(health.livenessFailure().isEmpty());
    }
  }

  /** The readiness check, named in {@code reference.conf} and created by Akka Management. */
  public static final class Ready implements Supplier<CompletionStage<Boolean>> {
    private final NodeHealth health;

    public Ready(ActorSystem system) {
      this.health = NodeHealth.of(system);
    }

    @Override
    public CompletionStage<Boolean> get() {
      return CompletableFuture.completedFuture(health.readinessFailure().isEmpty());
    }
  }

  private static final class Id extends AbstractExtensionId<NodeHealth> {
    @Override
    public NodeHealth createExtension(ExtendedActorSystem system) {
      return new NodeHealth();
    }
  }
}
