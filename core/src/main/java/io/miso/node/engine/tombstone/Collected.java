package io.miso.node.engine.tombstone;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest tombstones that this node has dropped, so that it ignores a late message with the deleted data, or with the tombstone itself. Bounded and
 * thread-safe.
 */
public final class Collected {
  private static final int MAX_STATES = 10_000;

  /** Heavier tombstones are not remembered. */
  public static final long MAX_WEIGHT = 4 * 1024;

  /** How long tombstones are remembered, in multiples of the collection time. Peers have dropped them by then. */
  private static final int RETENTIONS = 10;

  private final NodeClock clock;
  private final long rememberedMs;

  /** Null until the first replica is dropped. */
  private @Nullable TombstoneRing dropped;

  /** @param collectAfter the time within which a tombstone is dropped */
  public Collected(NodeClock clock, Duration collectAfter) {
    this.clock = clock;
    this.rememberedMs = collectAfter.multipliedBy(RETENTIONS).toMillis();
  }

  /**
   * Records that a replica was dropped in this version.
   *
   * @param isLocal true if the root site may not have been sent the deletion
   */
  public synchronized void dropped(CrdtKey key, Published last, boolean isLocal) {
    long nowMs = clock.steadyMillis();
    dropped = dropped == null ? new TombstoneRing(MAX_STATES) : dropped;
    dropped.removeEnded(nowMs);
    dropped.remove(key);
    if (!last.isLive() && last.weight() <= MAX_WEIGHT) {
      dropped.add(key, last, nowMs + rememberedMs, isLocal);
    }
  }

  /** Returns the tombstone that was dropped under a key, if it is still remembered. */
  public synchronized Optional<Crdt<?>> tombstone(CrdtKey key) {
    return lastingBeyond(key, Long.MIN_VALUE).map(Published::transientState);
  }

  /** Returns the tombstone that was dropped under a key, if a late message may still have its writes. */
  public synchronized Optional<Crdt<?>> recent(CrdtKey key) {
    return lastingBeyond(key, clock.steadyMillis()).map(Published::transientState);
  }

  /** Summarizes the {@linkplain #recent recent} tombstone of a key. */
  public Deletions deletions(CrdtKey key) {
    return recent(key).map(last -> Deletions.in(last, key.type().empty())).orElse(Deletions.NONE);
  }

  /** Returns true if a dropped tombstone may be replicated again. A site that shares a prefix again must not spread its deletions of stale replicas. */
  public synchronized boolean isRestorable(CrdtKey key) {
    return dropped != null && dropped.isShared(key);
  }

  private Optional<Published> lastingBeyond(CrdtKey key, long timeMs) {
    return Optional.ofNullable(dropped).map(ring -> ring.get(key, timeMs));
  }
}
