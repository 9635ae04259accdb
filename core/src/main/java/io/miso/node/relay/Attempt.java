package io.miso.node.relay;

import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.primary.Route;

/** One attempt to run a call on one node. It reports its end to its lane once. */
abstract class Attempt<T> {
  final RouterCore core;
  final RoutedCall<T> routed;

  /** The route that admitted the attempt. */
  final Route route;

  final Lane lane;

  Attempt(Lane lane, RoutedCall<T> routed, Route route) {
    this.core = lane.core;
    this.lane = lane;
    this.routed = routed;
    this.route = route;
  }

  abstract void start();

  /** Ends the attempt if its caller has cancelled it, or if no result is to be expected any more. */
  abstract void check();

  final void succeed(T result) {
    if (lane.ended(this, true)) {
      routed.result.complete(result);
    }
  }

  final void fail(Throwable failure) {
    if (lane.ended(this, !(failure instanceof MisdirectedException))) {
      routed.result.completeExceptionally(failure);
    }
  }

  final void refuse(Refused why) {
    if (lane.ended(this, true)) {
      routed.refuse(why);
    }
  }

  /** Ends an attempt whose outcome is unknown. A write is never repeated then. */
  final void lost(String reason) {
    fail(
        routed.writes()
            ? new UnconfirmedException(
                "a write to function '" + routed.function() + "' is unconfirmed: " + reason)
            : new MisdirectedException());
  }
}
