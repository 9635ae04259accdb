package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks which peers have the latest state of a replica that this node is about to drop, and as of
 * when. Pure. A peer may lose the state later, so its confirmation must be recent
 * (docs/adr/0014-what-deletions-leave.md).
 */
public final class PeersWithCopy {
  private final long freshMs;
  private final Map<NodeId, Long> knownAsOfMs = new HashMap<>();
  private long version;
  private int asked;
  private long firstAskedMs;
  private long lastAskedMs;

  /** @param fresh the maximum age of a confirmation that still counts as current */
  public PeersWithCopy(Duration fresh) {
    this.freshMs = fresh.toMillis();
  }

  /** Selects the replica's latest version, and discards the confirmations of any other version. */
  public PeersWithCopy of(long latest) {
    if (version != latest) {
      version = latest;
      knownAsOfMs.clear();
      asked = 0;
    }
    return this;
  }

  /** Records that a peer had the latest state at the given time or later. */
  public void add(NodeId peer, long asOfMs) {
    knownAsOfMs.merge(peer, asOfMs, Math::max);
  }

  /** Returns true if one of the peers has recently confirmed the latest state. */
  public boolean haveOneNow(Collection<NodeId> peers, long nowMs) {
    return peers.stream().anyMatch(peer -> {
      Long asOfMs = knownAsOfMs.get(peer);
      return asOfMs != null && asOfMs >= nowMs - freshMs;
    });
  }

  /**
   * Returns the next peer to ask for a confirmation, round-robin. Each delay equals the total wait
   * so far, so that requests do not flood links whose responses arrive too late.
   */
  public Optional<NodeId> toAsk(Collection<NodeId> peers, long nowMs) {
    if (peers.isEmpty() || (asked > 0 && nowMs - lastAskedMs < lastAskedMs - firstAskedMs)) {
      return Optional.empty();
    }
    firstAskedMs = asked == 0 ? nowMs : firstAskedMs;
    lastAskedMs = nowMs;
    return Optional.of(List.copyOf(peers).get(Math.floorMod(asked++, peers.size())));
  }

  /** Returns true if a sufficiently recent response may still arrive. */
  public boolean areAsked(long nowMs) {
    return asked > 0 && nowMs - lastAskedMs <= freshMs;
  }
}
