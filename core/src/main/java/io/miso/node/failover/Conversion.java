package io.miso.node.failover;

import io.miso.node.primary.Assignment;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Role;
import io.miso.node.primary.Route;
import java.util.List;
import java.util.Optional;

/**
 * Gives failover to a function that the settings name. Only a manual primary that serves does that, because it has all of the function's data. If there is none,
 * a node first claims the function, and collects the data without serving.
 */
final class Conversion {
  /** Nodes claim in the order of their {@link #rank}, this far apart. */
  private static final long CLAIM_STEP_MS = 1_000;

  private static final long MOVE_MS = 10_000;

  private final FailoverCore core;
  private final FailoverScope scope;
  private final String function;
  private final int index;
  private long blockedAtMs;
  private boolean hasClaimed;
  private long movedAtMs;
  private int moves;

  /** @param index the position of the function among those in the settings */
  Conversion(FailoverCore core, String function, int index) {
    this.index = index;
    this.core = core;
    this.scope = core.scope;
    this.function = function;
  }

  void advance() {
    Role manual = scope.core().obtain(function);
    Assignment assignment = manual.assignment();
    hasClaimed &= manual.isChanging() || scope.self().equals(assignment.node());
    Optional<String> obstacle = obstacle(assignment);
    if (obstacle.isPresent()) {
      blockedAtMs = core.time.nowMs();
    }
    if (assignment.hasPrimary() && !hasClaimed) {
      scope.primaries().endReservation(function);
    } else {
      boolean waits =
          core.time.since(obstacle.isPresent() ? 0 : blockedAtMs) < FailoverRole.MAX_WAIT_MS;
      scope
          .primaries()
          .reserve(
              function,
              waits ? Route.Kind.WAITING : Route.Kind.UNAVAILABLE,
              "it has no primary yet"
                  + obstacle.map(reason -> ", because " + reason).orElse(""));
    }
    if (obstacle.isPresent() || manual.isChanging()) {
      return;
    }
    if (scope.unfitness().isPresent()) {
      leaveWitness(manual);
    } else if (manual.isServing()) {
      core.convert(assignment, !hasClaimed);
    } else if (!assignment.hasPrimary() && core.time.since(blockedAtMs) >= CLAIM_STEP_MS * rank()) {
      hasClaimed = true;
      manual.claim(false, failure -> {
        // The next step sees whose claim has won.
      });
    }
  }

  /** A rolling restart can move a manual primary to a witness, which cannot convert it. */
  private void leaveWitness(Role manual) {
    List<PeerLink> peers = scope.primaries().links().stream()
        .filter(link -> link.identity().durable())
        .toList();
    if (scope.settings().failover().isWitness()
        && manual.isServing()
        && !peers.isEmpty()
        && core.time.since(movedAtMs) >= MOVE_MS) {
      movedAtMs = core.time.nowMs();
      manual.moveTo(peers.get(moves++ % peers.size()), scope.host().nowMs() + MOVE_MS, failure -> {
        if (!failure.isEmpty()) {
          FailoverCore.LOG.warn(
              "function '{}' gets no failover while its primary is a witness: {}",
              function,
              failure);
        }
      });
    }
  }

  /** The other copies are erased, so no node may have writes that the primary lacks. */
  private Optional<String> obstacle(Assignment assignment) {
    if (!scope.host().hasDiscoveredPeers()) {
      return Optional.of("this node is starting");
    }
    return scope
        .arbiter()
        .fault()
        .or(() -> scope.core().nodesWithout(PeerLink::hasListedNodes, assignment).stream()
            .findFirst()
            .map(node -> "node " + node + " is unreachable"));
  }

  /**
   * The functions begin at successive nodes in the ring of names, which spreads the primaries. The direction changes with each round, so that both neighbours of a
   * witness share its functions.
   */
  private long rank() {
    int nodes = scope.primaries().links().size() + 1;
    long distance = scope.primaries().links().stream()
            .filter(link -> link.identity().name().compareTo(scope.settings().nodeName()) < 0)
            .count()
        - index;
    return Math.floorMod(index / nodes % 2 == 0 ? distance : -distance, nodes);
  }
}
