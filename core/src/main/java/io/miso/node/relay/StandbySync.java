package io.miso.node.relay;

import io.miso.node.identity.NodeClock;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.UnavailableException;
import io.miso.node.primary.Route;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A sync of a function with failover. Only the standby acknowledges its writes. */
public final class StandbySync {
  private StandbySync() {}

  /** Waits until the standby has all changes so far. Fails with an {@link UnavailableException} if the route has no gate. */
  public static CompletionStage<SyncResult> start(Route route, Duration timeout, NodeClock clock) {
    ReplyGate gate = route.gate();
    if (gate == null) {
      return CompletableFuture.failedStage(new UnavailableException(route.explanation()));
    }
    CompletableFuture<SyncResult> result = new CompletableFuture<>();
    CompletableFuture<Void> timer =
        clock.after(timeout.toMillis(), () -> unconfirmed(gate, result));
    gate.whenAnswerable(isOnStandby -> {
      timer.cancel(false);
      if (isOnStandby) {
        result.complete(new SyncResult(gate.standby().stream().toList(), List.of(), List.of()));
      } else {
        unconfirmed(gate, result);
      }
    });
    return result;
  }

  /** A result without any node would count as complete. */
  private static void unconfirmed(ReplyGate gate, CompletableFuture<SyncResult> result) {
    NodeInfo standby = gate.standby().orElse(new NodeInfo("", "standby", ""));
    result.complete(new SyncResult(List.of(), List.of(standby), List.of()));
  }
}
