package io.miso.node.replication.antientropy;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Estimates from one round of anti-entropy whether a peer lacks so much of a function that sending all of
 * it is cheaper than finding each difference. Key hashes are uniform, so the share of the hash space that
 * was found equal is also the share of each function's replicas. Pure.
 */
final class Divergence {

  /** A bulk transfer pays if at most this many replicas are equal for each one that differs. */
  private static final int EQUAL_PER_DIFFERING = 4;

  private static final double HASH_SPACE = 0x1p64;

  private static final int FIRST_PAUSE_ROUNDS = 12;
  private static final int MAX_PAUSE_FACTOR = 64;

  /**
   * The backoff after a transfer. A peer may keep differing, for example if its clock makes it discard
   * expiring states, and repairs by key can tell that.
   */
  private record Pause(long untilMs, long lengthMs) {}

  private final Map<String, Pause> pauses = new HashMap<>();
  private final long firstPauseMs;
  private final long minRepairs;
  private final Map<String, Long> repairs = new HashMap<>();
  private double equalShare;

  Divergence(long minRepairs, Duration repairInterval) {
    this.firstPauseMs = FIRST_PAUSE_ROUNDS * repairInterval.toMillis();
    this.minRepairs = minRepairs;
  }

  void beginRound() {
    repairs.clear();
    equalShare = 0;
  }

  /** Notes that both nodes have the same replicas from one key hash to another. */
  void equal(long first, long last) {
    equalShare += 2.0 * ((last - first) >>> 1) / HASH_SPACE;
  }

  /**
   * Notes that a replica differs. Returns true if the function needs a bulk transfer.
   *
   * @param size the number of the function's replicas
   */
  boolean differs(String function, long size, long nowMs) {
    Pause last = pauses.get(function);
    if (last != null && nowMs < last.untilMs()) {
      return false;
    }
    long found = repairs.merge(function, 1L, Long::sum);
    if (found < minRepairs || (double) EQUAL_PER_DIFFERING * found < equalShare * size) {
      return false;
    }
    pauses.put(
        function,
        new Pause(
            Long.MAX_VALUE,
            last == null
                ? firstPauseMs
                : Math.min(2 * last.lengthMs(), MAX_PAUSE_FACTOR * firstPauseMs)));
    return true;
  }

  /** Starts the backoff of the functions whose transfers have ended. */
  void transferred(Predicate<String> isRunning, long nowMs) {
    pauses.replaceAll(
        (function, pause) -> pause.untilMs() == Long.MAX_VALUE && !isRunning.test(function)
            ? new Pause(nowMs + pause.lengthMs(), pause.lengthMs())
            : pause);
  }

  /** Forgets all other functions. */
  void retain(Set<String> functions) {
    pauses.keySet().retainAll(functions);
  }
}
