package io.miso.node.relay;

import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import io.miso.node.primary.PeerLink;
import io.miso.node.settings.ClientMemory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call from its admission until its result. */
final class RoutedCall<T> {
  /** Longer than a move, and shorter than the SDKs' timeout, which would leave a write unconfirmed. */
  private static final long MAX_WAIT_MS = 8_000;

  /** The estimated heap usage of a call, without its values. */
  private static final int CALL_BYTES = 768;

  final Call<T> call;
  final @Nullable RestoreMode mode;
  final Deadline deadline;

  /** The peer that has relayed the call; null for a client of this node. */
  final @Nullable PeerLink origin;

  /** No attempt starts after this time. */
  final long waitsUntilMs;

  final CompletableFuture<T> result = new CompletableFuture<>();

  /** The position in its {@link Lane}. */
  long number;

  private final Router router;

  RoutedCall(
      Router router,
      Call<T> call,
      @Nullable RestoreMode mode,
      Deadline deadline,
      @Nullable PeerLink origin) {
    this.router = router;
    this.call = call;
    this.mode = mode;
    this.deadline = deadline;
    this.origin = origin;
    this.waitsUntilMs = Math.min(deadline.steadyMs(), router.clock.steadyMillis() + MAX_WAIT_MS);
  }

  /** Reserves memory until the call has its result, or refuses the call and returns false. Runs on the caller's thread. */
  boolean admit(long valueBytes) {
    long bytes = CALL_BYTES + valueBytes;
    if (router.memory.take("", bytes) != ClientMemory.Outcome.TAKEN) {
      refuse(Router.NO_MEMORY);
      return false;
    }
    router.countCalls(function(), 1);
    var unused = result.whenComplete((value, failure) -> {
      router.memory.give("", bytes);
      router.countCalls(function(), -1);
    });
    return true;
  }

  String function() {
    return call.function();
  }

  boolean writes() {
    return call.writes();
  }

  /** Ends the call, which has had no effect. */
  void refuse(Refused why) {
    Optional.ofNullable(call.wire)
        .flatMap(wire -> wire.result().refused().apply(why))
        .ifPresentOrElse(
            result::complete, () -> result.completeExceptionally(CallFailures.of(why)));
  }
}
