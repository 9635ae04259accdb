package io.miso.node.replication.fetch;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the functions in which this node lacks only a few minutes of one peer's changes, because it had caught up when that peer restarted. Listings do not wait
 * for the scan that follows, or each step of a rolling update would make them fail on all nodes. Pure; time is an input.
 */
final class PeerRestarts {
  /** Covers the reboot of a machine. After a longer absence, the peer may have run elsewhere. */
  private static final long MAX_ABSENCE_MS = 5 * 60_000;

  /** The last stream on which this node had caught up. */
  private record Ended(long incarnation, long atMs) {}

  private final Map<String, Ended> byFunction = new HashMap<>();
  private final Set<String> result;

  /** The time up to which the stream has been watched without a long pause of this process. */
  private long watchedUntilMs;

  /** @param result receives those functions, for as long as the stream lasts */
  PeerRestarts(Set<String> result) {
    this.result = result;
  }

  /** Call this regularly while there is a stream. */
  void tick(long nowMs) {
    if (nowMs - watchedUntilMs <= MAX_ABSENCE_MS) {
      watchedUntilMs = nowMs;
    }
  }

  void streamEnded(Set<String> caughtUp, long incarnation) {
    caughtUp.forEach(function -> byFunction.put(function, new Ended(incarnation, watchedUntilMs)));
    result.clear();
  }

  void streamBegan(long incarnation, long nowMs) {
    watchedUntilMs = nowMs;
    byFunction.values().removeIf(ended -> nowMs - ended.atMs() > MAX_ABSENCE_MS);
    byFunction.forEach((function, ended) -> {
      if (ended.incarnation() != incarnation) {
        result.add(function);
      }
    });
  }

  /** Notes that this node may miss further changes of some functions. */
  void fellBehind(Predicate<String> functions) {
    byFunction.keySet().removeIf(functions);
    result.removeIf(functions);
  }
}
