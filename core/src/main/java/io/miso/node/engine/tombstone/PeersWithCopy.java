package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which peers are known to have the latest state of a copy that this node is about to lose, and as of when: pure. A peer may have lost it since, so it has to
 * say so just before (docs/adr/0014-what-deletions-leave.md).
 */
public final class PeersWithCopy {
  private final long freshMs;
  private final Map<NodeId, Long> knownAsOfMs = new HashMap<>();
  private long version;
  private int asked;
  private long firstAskedMs;
  private long lastAskedMs;

  /** @param fresh how old what a peer said may be for it to count as what it has now */
  public PeersWithCopy(Duration fresh) {
    this.freshMs = fresh.toMillis();
  }

  /** For the latest version of the copy: what was said of another one counts no more. */
  public PeersWithCopy of(long latest) {
    if (version != latest) {
      version = latest;
      knownAsOfMs.clear();
      asked = 0;
    }
    return this;
  }

  /** A peer had the latest state at that time or later. */
  public void add(NodeId peer, long asOfMs) {
    knownAsOfMs.merge(peer, asOfMs, Math::max);
  }

  /** Whether one of the peers has the latest state, as of just now. */
  public boolean haveOneNow(Collection<NodeId> peers, long nowMs) {
    return peers.stream().anyMatch(peer -> {
      Long asOfMs = knownAsOfMs.get(peer);
      return asOfMs != null && asOfMs >= nowMs - freshMs;
    });
  }

  /**
   * Whom of the peers to ask whether it has the latest state: one after the other, and each time after as long as was waited in all, so that
   * links on which no answer comes in time are not filled with questions.
   */
  public Optional<NodeId> toAsk(Collection<NodeId> peers, long nowMs) {
    if (peers.isEmpty() || (asked > 0 && nowMs - lastAskedMs < lastAskedMs - firstAskedMs)) {
      return Optional.empty();
    }
    firstAskedMs = asked == 0 ? nowMs : firstAskedMs;
    lastAskedMs = nowMs;
    return Optional.of(List.copyOf(peers).get(Math.floorMod(asked++, peers.size())));
  }

  /** Whether an answer may still come that is new enough. */
  public boolean areAsked(long nowMs) {
    return asked > 0 && nowMs - lastAskedMs <= freshMs;
  }
}
