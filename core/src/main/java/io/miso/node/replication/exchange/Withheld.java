package io.miso.node.replication.exchange;

import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What a peer is not sent because its heap is full: pure. While there is room, nothing. */
public final class Withheld {

  /** Of what a copy there would grow by, something may have gone meanwhile: after so many intervals of the repair it is tried again. */
  private static final int INTERVALS_UNTIL_TRIED = 6;

  private final long pauseMs;
  private boolean full;

  /** What the peer does not have at all. */
  private Set<CrdtKey> lacking = new HashSet<>();

  /** What it has, and did not take more of; until when nobody tries. */
  private Map<CrdtKey, Long> growing = new HashMap<>();

  public Withheld(Duration repairInterval) {
    this.pauseMs = INTERVALS_UNTIL_TRIED * repairInterval.toMillis();
  }

  /** Whether the peer takes nothing that makes it grow. */
  public boolean isFull() {
    return full;
  }

  /** From now on it takes nothing that makes it grow. */
  public void begin() {
    full = true;
  }

  /** There is room again, or nobody knows; answers what it did not have all of. */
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

  /** The full peer did not take more of a CRDT that it has. */
  public void grows(CrdtKey key, long nowMs) {
    growing.put(key, nowMs + pauseMs);
  }

  /** The peer turned out to have it, or is to have what a deletion left of it. */
  public void has(CrdtKey key) {
    lacking.remove(key);
  }

  public boolean isLacking(CrdtKey key) {
    return lacking.contains(key);
  }

  /** Whether the whole state would be sent in vain, as far as is known. */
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
