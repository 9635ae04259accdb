package io.miso.node.primary;

import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the primaries of a node that is about to stop. It tries one peer after the other. */
final class Departure {
  private static final Logger LOG = LoggerFactory.getLogger(Primaries.class);

  private record Attempt(String function, PeerLink peer) {}

  private final PrimaryHost host;
  private final Primaries primaries;
  private final long deadlineMs;
  private final Runnable done;
  private final Set<Attempt> attempts = new HashSet<>();
  private final Map<String, String> successors = new HashMap<>();
  private boolean isOver;

  Departure(PrimaryHost host, Primaries primaries, long deadlineMs, Runnable done) {
    this.host = host;
    this.primaries = primaries;
    this.deadlineMs = deadlineMs;
    this.done = done;
  }

  boolean isOver() {
    return isOver;
  }

  void advance(Collection<Role> roles) {
    if (isOver) {
      return;
    }
    boolean hasTime = host.nowMs() < deadlineMs;
    if (hasTime) {
      roles.stream()
          .filter(role -> role.isServing() && !role.isChanging())
          .forEach(role -> move(role, roles));
    }
    if (!hasTime
        || roles.stream()
            .noneMatch(role -> role.isChanging() || role.isArriving() || role.isBeingReplaced())) {
      isOver = true;
      roles.stream()
          .filter(Role::isServing)
          .forEach(role -> LOG.warn(
              "no peer has taken over function '{}', so it is unavailable until this node returns",
              role.assignment().function()));
      done.run();
    }
  }

  private void move(Role role, Collection<Role> roles) {
    String function = role.assignment().function();
    Map<String, Long> loads =
        roles.stream().collect(Collectors.groupingBy(this::nextPrimary, Collectors.counting()));
    nextSuccessor(role, loads).ifPresent(peer -> {
      attempts.add(new Attempt(function, peer));
      successors.put(function, peer.identity().name());
      // A peer whose disk is stalled never catches up, and must leave time for the next one.
      long untilMs =
          nextSuccessor(role, loads).isPresent() ? (host.nowMs() + deadlineMs) / 2 : deadlineMs;
      role.moveTo(peer, untilMs, failure -> {
        if (!failure.isEmpty()) {
          LOG.warn("cannot move the primary of function '{}': {}", function, failure);
        }
      });
    });
  }

  private String nextPrimary(Role role) {
    return successors.getOrDefault(
        role.assignment().function(), role.assignment().name());
  }

  /** Prefers a peer that has the data. Of those that can take over at once, it prefers the primary of the fewest functions. */
  private Optional<PeerLink> nextSuccessor(Role role, Map<String, Long> loads) {
    String function = role.assignment().function();
    List<String> preferred = role.preferredSuccessors();
    Collection<?> interested = host.view().interestedPeers(function);
    return primaries.links().stream()
        .filter(peer -> peer.isReachable() && !attempts.contains(new Attempt(function, peer)))
        .filter(peer -> canReplaceThisNode(peer.identity()))
        .min(Comparator.comparing(
                (PeerLink peer) -> !interested.contains(peer.identity().id()))
            .thenComparing(peer -> !preferred.contains(peer.identity().name()))
            .thenComparingLong(peer ->
                preferred.isEmpty() ? 0 : loads.getOrDefault(peer.identity().name(), 0L))
            .thenComparingInt(peer -> preferred.indexOf(peer.identity().name()))
            .thenComparing(peer -> peer.identity().name()));
  }

  private boolean canReplaceThisNode(PeerIdentity peer) {
    NodeSettings own = host.settings();
    return (peer.durable() || own.storage().mode() == NodeSettings.Storage.Mode.NONE)
        && (peer.hasRedisPort() || own.redis().port().isEmpty());
  }
}
