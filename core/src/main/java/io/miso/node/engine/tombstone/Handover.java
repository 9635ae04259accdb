package io.miso.node.engine.tombstone;

import static java.util.Objects.requireNonNull;

import io.miso.node.identity.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which replicas of a function that is no longer wanted here may be dropped (docs/adr/0014-what-deletions-leave.md). A peer may lose data, so its
 * position counts only if it has just confirmed it. Pure.
 */
public final class Handover {
  /** A confirmation is valid for this many heartbeats. */
  private static final int FRESH_HEARTBEATS = 2;

  private record Confirmation(long number, long askedAtMs) {}

  private final long dueAtMs;
  private final long freshMs;
  private final Map<NodeId, Confirmation> confirmations = new HashMap<>();

  /** @param dueAtMs the time from which replicas may be dropped */
  public Handover(long dueAtMs, Duration heartbeatInterval) {
    this.dueAtMs = dueAtMs;
    this.freshMs = FRESH_HEARTBEATS * heartbeatInterval.toMillis();
  }

  /** Returns true if the function has been unwanted for long enough. */
  public boolean isDue(long nowMs) {
    return nowMs >= dueAtMs;
  }

  /** Records that a peer had this node's changes up to a number, at some time after it was asked. */
  public void confirmed(NodeId peer, long number, long askedAtMs) {
    confirmations.merge(
        peer,
        new Confirmation(number, askedAtMs),
        (known, next) -> next.askedAtMs() >= known.askedAtMs() ? next : known);
  }

  /** Returns true if one of the peers has just confirmed the change with the number. */
  public boolean isWithPeer(long number, Collection<NodeId> peers, long nowMs) {
    return peers.stream()
        .anyMatch(peer ->
            isFresh(peer, nowMs) && requireNonNull(confirmations.get(peer)).number() >= number);
  }

  public boolean isFresh(NodeId peer, long nowMs) {
    Confirmation latest = confirmations.get(peer);
    return latest != null && nowMs - latest.askedAtMs() <= freshMs;
  }
}
