package io.miso.node.primary;

import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.identity.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The wait of a primary before it serves: every reachable peer confirms that it knows the assignment, and has nothing left to deliver. */
final class Start {

  /** How this node became the primary. */
  enum Cause {
    /** The previous primary has delivered everything, and has stopped serving. */
    HANDOVER,
    /** An operator has forced it. */
    FORCE,
    /** It has not yet: it has the name of a primary that has lost its disk, and collects the data before it claims the function. */
    RECOVERY,
    /** A restart or a claim. Another node may have been forced meanwhile. */
    OTHER
  }

  private static final Logger LOG = LoggerFactory.getLogger(Primaries.class);

  private static final String CANNOT_DELIVER =
      "which cannot deliver its data because a disk is full or stalled, or the primary's heap or quota is full";

  /** A peer does not answer if its delivery fails, so the request is repeated. */
  private static final long REPEAT_MS = 100;

  /** After a handover, only pub/sub messages depend on the peers. */
  private static final long MAX_HANDOVER_MS = 1_000;

  /** A peer reports the faults that it knows of much earlier. */
  private static final long MAX_DELIVERY_MS = 600_000;

  private final PrimaryHost host;
  private final Primaries primaries;
  private final Assignment assignment;
  private final Cause cause;
  private final long sinceMs;
  private final Map<NodeId, Long> askedAtMs = new HashMap<>();
  private final Map<NodeId, Long> firstAskedAtMs = new HashMap<>();
  private final Set<NodeId> prepared = new HashSet<>();
  private final Set<NodeId> unableToDeliver = new HashSet<>();
  private final Runnable progressed;

  /** A peer that has lost its disk leaves the view before its successor is connected. */
  private final boolean knewPeers;

  private boolean hasAsked;
  private boolean haveClientsMoved;

  /** @param progressed runs if {@link #obstacle} may have changed */
  Start(
      PrimaryHost host,
      Primaries primaries,
      Assignment assignment,
      Cause cause,
      Runnable progressed) {
    this.host = host;
    this.primaries = primaries;
    this.assignment = assignment;
    this.cause = cause;
    this.sinceMs = host.nowMs();
    this.progressed = progressed;
    this.knewPeers = host.view().rows().keySet().stream()
        .anyMatch(node -> !node.equals(host.view().self()));
  }

  /** Sends the requests that are due. The route must have the assignment. */
  void ask() {
    if (!hasAsked) {
      hasAsked = true;
      primaries
          .port()
          .whenClientsMoved(
              assignment.function(),
              () -> host.execute(() -> {
                haveClientsMoved = true;
                progressed.run();
              }));
    }
    PrimaryMessage.Kind kind =
        cause == Cause.HANDOVER ? PrimaryMessage.Kind.PREPARE_CLIENTS : PrimaryMessage.Kind.PREPARE;
    long nowMs = host.nowMs();
    for (PeerLink link : awaited()) {
      if (nowMs - firstAskedAtMs.computeIfAbsent(link.identity().id(), absent -> nowMs)
          >= MAX_DELIVERY_MS) {
        prepared(link, false);
      }
      Long lastMs = askedAtMs.get(link.identity().id());
      if (lastMs == null || nowMs - lastMs >= REPEAT_MS) {
        askedAtMs.put(link.identity().id(), nowMs);
        link.send(PrimaryMessage.newBuilder().setKind(kind).setAssignment(assignment.encode()));
      }
    }
  }

  /** A node that takes the function without its previous primary depends on the peers for the confirmed writes, so it keeps asking one that cannot deliver. */
  void prepared(PeerLink link, boolean hasDelivered) {
    NodeId peer = link.identity().id();
    if (hasDelivered
        || (cause != Cause.RECOVERY && !primaries.isCollecting(assignment.function()))) {
      prepared.add(peer);
    }
    if (!hasDelivered && unableToDeliver.add(peer)) {
      LOG.warn(
          "the primary of function '{}' {} '{}', {}",
          assignment.function(),
          isPrepared(link) ? "starts without any writes that exist only on" : "waits for",
          link.identity().name(),
          CANNOT_DELIVER);
    }
  }

  /** Returns the obstacle if it is a peer that cannot deliver, which needs an operator. */
  Optional<String> deliveryFault() {
    return awaited().stream()
        .filter(link -> unableToDeliver.contains(link.identity().id()))
        .findFirst()
        .map(link -> "waits for '" + link.identity().name() + "', " + CANNOT_DELIVER
            + "; repair that, or continue without its data with " + forceCommand(host, assignment));
  }

  /** Stops waiting for the peers that cannot deliver. */
  void skipFailedDeliveries() {
    LOG.warn(
        "the primary of function '{}' was forced to start without the peers that cannot deliver their data",
        assignment.function());
    prepared.addAll(unableToDeliver);
  }

  /** Returns the command that forces this node to serve, in quotes. */
  static String forceCommand(PrimaryHost host, Assignment assignment) {
    return "'" + PrimaryCommands.force(assignment.function(), host.settings().nodeName()) + "'";
  }

  static String noPeerHeard(PrimaryHost host, Assignment assignment) {
    return "has not heard from a peer since it started; if it has none, run "
        + forceCommand(host, assignment);
  }

  Cause cause() {
    return cause;
  }

  boolean isPrepared(PeerLink link) {
    return prepared.contains(link.identity().id());
  }

  /** Returns what the primary waits for; nothing if it may serve. */
  Optional<String> obstacle() {
    if (cause == Cause.HANDOVER && host.nowMs() - sinceMs >= MAX_HANDOVER_MS) {
      return Optional.empty();
    }
    List<PeerLink> awaited = awaited();
    if (!awaited.isEmpty()) {
      return deliveryFault()
          .or(() ->
              Optional.of("is catching up with '" + awaited.get(0).identity().name() + "'"));
    }
    if (!haveClientsMoved || !host.hasDiscoveredPeers()) {
      return Optional.of("is starting");
    }
    return isIsolated() ? Optional.of(noPeerHeard(host, assignment)) : Optional.empty();
  }

  /** Returns true if only a peer that is not connected, or an operator, can end the wait. */
  boolean isIsolated() {
    return cause == Cause.OTHER
        && !primaries.isAlone(assignment.function())
        && prepared.isEmpty()
        && unableToDeliver.isEmpty()
        && awaited().isEmpty()
        && (knewPeers || host.view().rows().size() > 1)
        && host.hasDiscoveredPeers();
  }

  private List<PeerLink> awaited() {
    return primaries.links().stream()
        .filter(link -> link.isReachable() && !prepared.contains(link.identity().id()))
        .toList();
  }
}
