package io.miso.spring;

import io.miso.node.MisoNode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * The application's availability, which a failure of its node overrides. Spring's probes read it by
 * default, whereas they ignore a health indicator that the user has not added to their group.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
  private final MisoNode node;
  private final CompletableFuture<Void> loaded;

  NodeAvailability(MisoNode node, CompletionStage<Void> loaded) {
    this.node = node;
    this.loaded = loaded.toCompletableFuture();
  }

  /** If the node causes the state, the event's source is the reason. */
  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    Optional<AvailabilityChangeEvent<S>> failure = Optional.empty();
    if (type.equals(ReadinessState.class)) {
      failure = readinessFailure()
          .map(reason ->
              new AvailabilityChangeEvent<>(reason, type.cast(ReadinessState.REFUSING_TRAFFIC)));
    } else if (type.equals(LivenessState.class)) {
      failure = livenessFailure()
          .map(reason -> new AvailabilityChangeEvent<>(reason, type.cast(LivenessState.BROKEN)));
    }
    return failure.isPresent() ? failure.get() : super.getLastChangeEvent(type);
  }

  private Optional<String> readinessFailure() {
    return loaded.isDone() && !loaded.isCompletedExceptionally()
        ? node.readinessFailure()
        : Optional.of("the node has not loaded the function's data from its peers");
  }

  /** A daemon exits if its node stops, but an application would keep running without one. */
  private Optional<String> livenessFailure() {
    return node.whenStopped().toCompletableFuture().isDone()
        ? Optional.of("the node has stopped")
        : node.livenessFailure();
  }
}
