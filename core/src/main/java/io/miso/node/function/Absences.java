package io.miso.node.function;

import io.miso.node.identity.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Measures how long each node has been absent: no message from it, and no new membership record of
 * it through another node. Performs no I/O. Time counts only while this node is up and hears from
 * some peer, so a node that was suspended or partitioned does not consider its peers absent.
 */
final class Absences {
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  private final Map<NodeId, Long> absentMs;
  private final Set<NodeId> heard = new HashSet<>();
  private boolean alone = true;
  private volatile Map<NodeId, Integer> hours;

  private final Runnable changed;

  /** Creates a tracker in which no node is absent. */
  Absences() {
    this(Map.of(), () -> {});
  }

  /**
   * Resumes from the {@link #hours} of an earlier process.
   *
   * @param changed runs when the result of {@link #hours} changes
   */
  Absences(Map<NodeId, Integer> hours, Runnable changed) {
    this.changed = changed;
    this.hours = Map.copyOf(hours);
    this.absentMs = new HashMap<>();
    hours.forEach((node, count) -> absentMs.put(node, count * HOUR_MS));
  }

  /**
   * Returns the hours of absence of each node that has been absent for at least an hour. They must
   * be persisted, because a process may not live as long as it takes to remove a node. Thread-safe.
   */
  Map<NodeId, Integer> hours() {
    return hours;
  }

  /** Records a message from the node itself. */
  void alive(NodeId node) {
    alone = false;
    renewed(node);
  }

  /** Records a new membership record of the node. */
  void renewed(NodeId node) {
    heard.add(node);
    absentMs.remove(node);
  }

  /**
   * Accounts for time during which this node was up.
   *
   * @param known all other known nodes
   * @param unexpected those of them whose absence no partition explains, so that it also counts while this node is alone
   */
  void passed(long elapsedMs, Set<NodeId> known, Set<NodeId> unexpected) {
    absentMs.keySet().retainAll(known);
    (alone ? unexpected : known)
        .stream()
            .filter(node -> !heard.contains(node))
            .forEach(node -> absentMs.merge(node, elapsedMs, Long::sum));
    heard.clear();
    alone = true;
    Map<NodeId, Integer> now = new HashMap<>();
    absentMs.forEach((node, time) -> {
      if (time >= HOUR_MS) {
        now.put(node, (int) (time / HOUR_MS));
      }
    });
    if (!now.equals(hours)) {
      hours = Collections.unmodifiableMap(now);
      changed.run();
    }
  }

  boolean isAbsent(NodeId node) {
    return absentMs.containsKey(node);
  }

  boolean isAbsentFor(NodeId node, Duration time) {
    return absentMs.getOrDefault(node, 0L) >= time.toMillis();
  }

  /** Returns the nodes that have been absent for at least this long, sorted. */
  Set<NodeId> forAtLeast(long ms) {
    Set<NodeId> absent = new TreeSet<>();
    absentMs.forEach((node, time) -> {
      if (time >= ms) {
        absent.add(node);
      }
    });
    return absent;
  }
}
