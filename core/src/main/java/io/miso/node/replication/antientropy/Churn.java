package io.miso.node.replication.antientropy;

import io.miso.node.replication.exchange.Copies;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Measures how many replicas have changed since the last round. A round costs time for each of them, and
 * mostly finds deltas that are in transit. Stretching the interval in proportion bounds its share of the CPU.
 */
final class Churn {
  /** Up to this many changed replicas do not stretch the interval. */
  static final int REPLICAS_PER_INTERVAL = 10_000;

  static final int MAX_INTERVALS = 12;

  /** Under heavy load, every round with this ordinal still repairs all differences. */
  static final int FULL_ROUND = 8;

  private final Copies copies;
  private final Map<String, Long> atLastRound = new HashMap<>();

  /** The functions that were under heavy load before this round, and for how many rounds in a row. */
  private Map<String, Integer> busyRounds = Map.of();

  Churn(Copies copies) {
    this.copies = copies;
  }

  void roundBegan(Set<String> functions) {
    Map<String, Integer> busy = new HashMap<>();
    for (String function : functions) {
      if (atLastRound.containsKey(function) && changed(function) > REPLICAS_PER_INTERVAL) {
        busy.put(function, busyRounds.getOrDefault(function, 0) % FULL_ROUND + 1);
      }
    }
    busyRounds = busy;
    atLastRound.clear();
    functions.forEach(function -> atLastRound.put(function, copies.changes(function)));
  }

  /** Returns the number of intervals that the next round should wait in addition to the first. */
  long extraIntervals() {
    long changed = atLastRound.keySet().stream().mapToLong(this::changed).sum();
    return Math.max(0, Math.min(MAX_INTERVALS, changed / REPLICAS_PER_INTERVAL) - 1);
  }

  /** Returns true if updating the function's digests for each frame of this round would cost more than the round. */
  boolean isHigh(String function) {
    return atLastRound.containsKey(function) && changed(function) > REPLICAS_PER_INTERVAL / 10;
  }

  /**
   * Returns true if this round should ignore the differences that deltas can explain. Under heavy load, the
   * two nodes' snapshots are seconds apart, and differ in most replicas although nothing is lost.
   */
  boolean trustsDeltas(String function) {
    return busyRounds.getOrDefault(function, FULL_ROUND) < FULL_ROUND && isHigh(function);
  }

  private long changed(String function) {
    long changes = copies.changes(function) - atLastRound.getOrDefault(function, 0L);
    return changes <= 0 ? 0 : Math.min(changes, copies.here(function));
  }
}
