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
 * What deletions left of copies that were dropped here. All who hold the function had it then, so whoever sends it once more brings nothing
 * new: nodes that did not drop it at the same moment would hand it to each other for ever. Bounded, thread-safe.
 */
public final class Collected {

  /** Whole states: they tell of parts as well whether they are news. */
  private static final int MOST_STATES = 10_000;

  /** Larger ones are remembered by their digests alone. */
  private static final long MOST_WEIGHT = 4 * 1024;

  /** About 30 MB. Beyond, the oldest are taken in again where they come, and go again. */
  private static final int MOST_DIGESTS = 1_000_000;

  /** In spans of what a node waits before it drops something: the others have dropped it by then. */
  private static final int SPANS = 10;

  private record Left(Crdt<?> state, long untilMs) {}

  private final NodeClock clock;
  private final long rememberedMs;
  private final Map<CrdtKey, Left> dropped = new LinkedHashMap<>();
  private final DroppedDigests digests;

  /**
   * Nothing.
   *
   * @param collectAfter by when what a deletion left is dropped
   */
  public Collected(NodeClock clock, Duration collectAfter) {
    this.clock = clock;
    this.rememberedMs = SPANS * collectAfter.toMillis();
    this.digests = new DroppedDigests(collectAfter.toMillis(), SPANS, MOST_DIGESTS);
  }

  /**
   * A copy was dropped in this state.
   *
   * @param isLive whether there was more than what a deletion or an end left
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

  /** Whether what a peer sent of a CRDT of which there is no copy says no more than what was dropped. */
  public synchronized boolean isNoNews(CrdtKey key, Crdt<?> theirs) {
    long nowMs = clock.steadyMillis();
    Left left = dropped.isEmpty() ? null : dropped.get(key);
    if (left != null && nowMs < left.untilMs()) {
      return Crdt.join(left.state(), theirs).equals(left.state());
    }
    return digests.count() > 0 && digests.contains(KeyHash.of(key), theirs.digest(), nowMs);
  }
}
