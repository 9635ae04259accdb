package io.miso.node.relay;

import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.Route;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a call on this node's engine, and holds its result until callers may see it. */
final class LocalAttempt<T> extends Attempt<T> {
  private static final String UNCONFIRMED = "its primary was replaced, or has lost its standby";

  private @Nullable CompletableFuture<T> running;

  LocalAttempt(Lane lane, RoutedCall<T> routed, Route route) {
    super(lane, routed, route);
  }

  @Override
  void start() {
    try {
      running = routed
          .call
          .local
          .apply(core.router.operations(routed.mode), routed.deadline)
          .toCompletableFuture();
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    var unused = running.whenComplete((result, failure) -> core.execute(() -> {
      if (failure == null) {
        hold(
            Optional.ofNullable(routed.call.wire)
                .flatMap(wire -> wire.result().refusal().apply(result))
                .map(Refused::message)
                .orElse(""),
            () -> succeed(result));
      } else {
        Throwable cause = CallFailures.cause(failure);
        hold(String.valueOf(cause.getMessage()), () -> fail(cause));
      }
    }));
  }

  @Override
  void check() {
    if (running != null && routed.call.access == Call.Access.SYNC && routed.result.isCancelled()) {
      running.cancel(false);
    }
  }

  /** The route may have changed while the call waited in the engine, which checks it only for writes. */
  private void hold(String error, Runnable release) {
    Route now = core.router.route(routed.function());
    if (routed.call.wire != null && Route.isRefusal(routed.function(), error)) {
      fail(new MisdirectedException());
    } else if (routed.call.access == Call.Access.SYNC) {
      release.run();
    } else if (!routed.writes()) {
      core.whenReadable(routed.function(), route, isValid -> releaseIf(isValid, release));
    } else if (route.hasFailover() || now.hasFailover()) {
      holdForStandby(now, release);
    } else {
      core.router.whenReceived(routed.call.object, routed.origin, release);
    }
  }

  private void holdForStandby(Route now, Runnable release) {
    if (now.gate() == null
        && now.isHere()
        && now.assignment().epoch() > route.assignment().epoch()) {
      // The write may belong to a later term, whose gate is unknown.
      lost(UNCONFIRMED);
    } else if (Objects.equals(now.gate(), route.gate())) {
      pass(route.gate(), release);
    } else {
      pass(route.gate(), () -> pass(now.gate(), release));
    }
  }

  private void pass(@Nullable ReplyGate gate, Runnable next) {
    if (gate == null) {
      next.run();
    } else {
      gate.whenAnswerable(isOpen -> core.execute(() -> releaseIf(isOpen, next)));
    }
  }

  private void releaseIf(boolean isConfirmed, Runnable release) {
    if (isConfirmed) {
      release.run();
    } else {
      lost(UNCONFIRMED);
    }
  }
}
