package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Nodes that are met for the first time, by where they are. A process that is started again and again without its data comes under another id each
 * time; one line for each place and minute tells of it, with a count of those that were left out.
 */
final class Arrivals {
  private static final long MINUTE_MS = 60_000;

  /** What was told of one place in the minute that began then. */
  private static final class Minute {
    private long beganMs;
    private int told;
    private int untold;
  }

  private final int maxRemembered;
  private final Map<String, Minute> places = new LinkedHashMap<>();

  /** Of whose arrival nothing was said, so that their leaving is no news either. */
  private final Set<NodeId> unannounced = new LinkedHashSet<>();

  Arrivals(int maxRemembered) {
    this.maxRemembered = maxRemembered;
  }

  /**
   * A node came.
   *
   * @param most lines of a place in a minute
   * @return how many were left out since the last line; below 0 where this one is left out as well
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

  /** Whether somebody who went was told to be here. */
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
