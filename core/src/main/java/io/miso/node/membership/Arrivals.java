package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Rate-limits the log messages about new nodes, per host or address and minute, and counts the
 * suppressed messages. A process that keeps restarting without its data has a new id each time, and
 * would otherwise flood the log.
 */
final class Arrivals {
  private static final long MINUTE_MS = 60_000;

  /** The message counts of one host or address in the current minute. */
  private static final class Minute {
    private long beganMs;
    private int told;
    private int untold;
  }

  private final int maxRemembered;
  private final Map<String, Minute> places = new LinkedHashMap<>();

  /** Nodes whose arrival was not logged, so that their departure is not logged either. */
  private final Set<NodeId> unannounced = new LinkedHashSet<>();

  Arrivals(int maxRemembered) {
    this.maxRemembered = maxRemembered;
  }

  /**
   * Records the arrival of a node.
   *
   * @param most the maximum number of messages per place and minute
   * @return the number of messages suppressed since the last one, or a negative number if this
   *     message is suppressed too
   */
  int came(String place, NodeId id, int most, long nowMs) {
    Minute minute = places.computeIfAbsent(place, first -> new Minute());
    dropOldest(places.keySet().iterator(), places.size());
    if (minute.told == 0 || nowMs - minute.beganMs >= MINUTE_MS) {
      minute.beganMs = nowMs;
      minute.told = 0;
    }
    if (minute.told >= most) {
      minute.untold++;
      unannounced.add(id);
      dropOldest(unannounced.iterator(), unannounced.size());
      return -1;
    }
    minute.told++;
    int untold = minute.untold;
    minute.untold = 0;
    return untold;
  }

  /** Returns whether the node's arrival was logged. */
  boolean wasAnnounced(NodeId id) {
    return !unannounced.contains(id);
  }

  private void dropOldest(Iterator<?> all, int size) {
    if (size > maxRemembered) {
      all.next();
      all.remove();
    }
  }
}
