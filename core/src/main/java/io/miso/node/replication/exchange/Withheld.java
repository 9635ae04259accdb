package io.miso.node.replication.exchange;

import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the CRDTs that are not sent to a peer because its heap is full. Empty while the peer has
 * headroom. Pure.
 */
public final class Withheld {

  /**
   * A rejected update is retried after this many repair intervals, because it may have become
   * smaller meanwhile.
   */
  private static final int INTERVALS_UNTIL_TRIED = 6;

  private final long pauseMs;
  private boolean full;

  /** The CRDTs that the peer does not have at all. */
  private Set<CrdtKey> lacking = new HashSet<>();

  /** The CRDTs that the peer has but refused to grow, and the earliest time for each retry. */
  private Map<CrdtKey, Long> growing = new HashMap<>();

  public Withheld(Duration repairInterval) {
    this.pauseMs = INTERVALS_UNTIL_TRIED * repairInterval.toMillis();
  }

  /** Returns true if the peer rejects states that need more memory. */
  public boolean isFull() {
    return full;
  }

  /** Notes that the peer's heap is full. */
  public void begin() {
    full = true;
  }

  /**
   * Resets, because the peer has headroom again or its state is unknown. Returns the CRDTs that it
   * lacked in whole or in part.
   */
  public Set<CrdtKey> clear() {
    Set<CrdtKey> all = lacking;
    all.addAll(growing.keySet());
    full = false;
    lacking = new HashSet<>();
    growing = new HashMap<>();
    return all;
  }

  /** The full peer does not have the CRDT. */
  public void lacks(CrdtKey key) {
    lacking.add(key);
  }

  /** Notes that the full peer rejected an update to a CRDT that it has. */
  public void grows(CrdtKey key, long nowMs) {
    growing.put(key, nowMs + pauseMs);
  }

  /** Notes that the peer has the CRDT after all, or is to get its tombstone. */
  public void has(CrdtKey key) {
    lacking.remove(key);
  }

  public boolean isLacking(CrdtKey key) {
    return lacking.contains(key);
  }

  /** Returns true if the peer is expected to reject the full state. */
  public boolean isInVain(CrdtKey key, long nowMs) {
    return lacking.contains(key) || nowMs < growing.getOrDefault(key, Long.MIN_VALUE);
  }

  public int size() {
    return lacking.size() + growing.size();
  }

  public void forgetIf(Predicate<CrdtKey> matches) {
    lacking.removeIf(matches);
    growing.keySet().removeIf(matches);
  }
}
