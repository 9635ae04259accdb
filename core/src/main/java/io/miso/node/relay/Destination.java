package io.miso.node.relay;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;

/** The node to which a route sends a call. */
sealed interface Destination {
  /** The destinations without details. */
  enum Fixed implements Destination {
    HERE,
    /** The call waits for another route. */
    LATER,
    /** The call returns to the peer that has relayed it. No call passes through a third node. */
    ORIGIN
  }

  record Primary(PeerLink link) implements Destination {}

  record None(Refused reason) implements Destination {}

  static Destination of(RoutedCall<?> routed, Route route) {
    if (route.kind() == Route.Kind.SERVING) {
      return Fixed.HERE;
    }
    if (routed.origin != null) {
      return route.isHere() && !route.isLocal() ? withoutPrimary(route) : Fixed.ORIGIN;
    }
    PeerLink link = route.kind() == Route.Kind.REMOTE ? route.link() : null;
    boolean canRelay = link != null && routed.call.wire != null;
    if (route.isLocal() || (!route.hasFailover() && usesOwnCopy(routed.call, canRelay))) {
      return Fixed.HERE;
    }
    if (link == null) {
      return withoutPrimary(route);
    }
    if (!canRelay) {
      Refused refused = route.refusal().orElseThrow();
      return new None(new Refused(
          refused.reason(), "", refused.message() + ", and a transaction cannot be relayed"));
    }
    return link.isReachable() ? new Primary(link) : Fixed.LATER;
  }

  /** Without failover, every node has a readable copy. The engine refuses the writes of a transaction. */
  private static boolean usesOwnCopy(Call<?> call, boolean canRelay) {
    return switch (call.access) {
      case READ -> true;
      case SYNC -> !canRelay;
      case WRITE -> call.wire == null;
    };
  }

  private static Destination withoutPrimary(Route route) {
    return route.kind() == Route.Kind.UNAVAILABLE
        ? new None(new Refused(Reason.UNAVAILABLE, "", route.explanation()))
        : Fixed.LATER;
  }
}
