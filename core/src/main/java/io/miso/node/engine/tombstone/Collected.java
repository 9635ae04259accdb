package io.miso.node.engine.tombstone;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the tombstones that this node has dropped. All nodes that hold the function had them by
 * then, so a resent tombstone is ignored. Otherwise nodes that drop it at different times would
 * pass it back and forth forever. Bounded and thread-safe.
 */
public final class Collected {

  /**
   * The maximum number of whole states. Unlike a digest, a state also shows whether a delta is new.
   */
  private static final int MOST_STATES = 10_000;

  /** Only the digest of a larger state is remembered. */
  private static final long MOST_WEIGHT = 4 * 1024;

  /**
   * About 30 MB. Beyond this, the oldest tombstones are accepted again if they arrive, and dropped
   * again.
   */
  private static final int MOST_DIGESTS = 1_000_000;

  /**
   * How long tombstones are remembered, in multiples of the collection time. Peers have dropped
   * them by then.
   */
  private static final int SPANS = 10;

  private record Left(Crdt<?> state, long untilMs) {}

  private final NodeClock clock;
  private final long rememberedMs;
  private final Map<CrdtKey, Left> dropped = new LinkedHashMap<>();
  private final DroppedDigests digests;

  /**
   * Creates an empty instance.
   *
   * @param collectAfter the time within which a tombstone is dropped
   */
  public Collected(NodeClock clock, Duration collectAfter) {
    this.clock = clock;
    this.rememberedMs = SPANS * collectAfter.toMillis();
    this.digests = new DroppedDigests(collectAfter.toMillis(), SPANS, MOST_DIGESTS);
  }

  /**
   * Records that a replica was dropped in this state.
   *
   * @param isLive whether it had content, and was not merely deleted or expired
   */
  public synchronized void dropped(CrdtKey key, Crdt<?> last, boolean isLive) {
    long nowMs = clock.steadyMillis();
    Iterator<Left> oldest = dropped.values().iterator();
    while (oldest.hasNext()
        && (oldest.next().untilMs() <= nowMs || dropped.size() >= MOST_STATES)) {
      oldest.remove();
    }
    dropped.remove(key);
    if (isLive) {
      return;
    }
    digests.add(KeyHash.of(key), last.digest(), nowMs);
    if (last.weight() <= MOST_WEIGHT) {
      dropped.put(key, new Left(last, nowMs + rememberedMs));
    }
  }

  /**
   * Returns true if a peer's state, for a CRDT without a local replica, adds nothing to the dropped
   * tombstone.
   */
  public synchronized boolean isNoNews(CrdtKey key, Crdt<?> theirs) {
    long nowMs = clock.steadyMillis();
    Left left = dropped.isEmpty() ? null : dropped.get(key);
    if (left != null && nowMs < left.untilMs()) {
      return Crdt.join(left.state(), theirs).equals(left.state());
    }
    return digests.count() > 0 && digests.contains(KeyHash.of(key), theirs.digest(), nowMs);
  }
}
