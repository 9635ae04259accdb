package io.miso.node.replication.position;

import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Covered;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one function that this node has joined from third nodes, and that one peer has not been found to have. They are dropped once the peer's
 * position in their origin's log includes them, and otherwise forwarded after a delay. Pure.
 */
final class DeferredJoins {
  /** An origin stays among those that the peer is asked about for this long, so that the question rarely changes. */
  private static final long ASKED_MS = 60_000;

  /** An entry takes about as much heap as this many of its keys. */
  private static final int KEYS_PER_ENTRY = 8;

  private static final class Waiting {
    private final Joined joined;
    private final long sinceMs;
    private final int size;
    private boolean hasTombstones;

    /** The syncs for which the keys have been queued already; null if there are none. */
    private @Nullable Set<Covered> synced;

    private Waiting(Joined joined, long sinceMs) {
      this.joined = joined;
      this.sinceMs = sinceMs;
      this.size = KEYS_PER_ENTRY + joined.size();
      this.hasTombstones = joined.keys() == null || !joined.tombstones().isEmpty();
    }
  }

  private final long maxKeys;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final Map<NodeId, Long> askedUntilMs = new TreeMap<>();
  private Map<NodeId, Position> peerPositions = Map.of();
  private long keys;

  /** @param maxKeys beyond this, only a summary of each origin's changes is kept */
  DeferredJoins(long maxKeys) {
    this.maxKeys = maxKeys;
  }

  void add(Joined joined, long nowMs) {
    if (peerHas(joined)) {
      return;
    }
    Waiting added = new Waiting(joined, nowMs);
    waiting.add(added);
    keys += added.size;
    if (joined.source() != null) {
      askedUntilMs.put(joined.origin(), nowMs + ASKED_MS);
    }
    if (keys > maxKeys) {
      Map<NodeId, Joined> byOrigin = new TreeMap<>();
      waiting.forEach(
          each -> byOrigin.merge(each.joined.origin(), each.joined.and(each.joined), Joined::and));
      clear();
      byOrigin.values().forEach(each -> waiting.add(new Waiting(each, nowMs)));
      keys = (long) KEYS_PER_ENTRY * waiting.size();
    }
  }

  void clear() {
    waiting.clear();
    keys = 0;
  }

  /** Returns the origins in whose logs the peer's positions matter. */
  Set<NodeId> origins(long nowMs) {
    askedUntilMs
        .entrySet()
        .removeIf(asked -> asked.getValue() <= nowMs
            && waiting.stream().noneMatch(each -> each.joined.origin().equals(asked.getKey())));
    return askedUntilMs.keySet();
  }

  /** Takes the peer's positions in the logs of the origins, and drops the changes that it has. */
  void setPeerPositions(Map<NodeId, Position> positions) {
    peerPositions = positions;
    waiting.removeIf(each -> peerHas(each.joined));
    keys = waiting.stream().mapToLong(each -> each.size).sum();
  }

  private boolean peerHas(Joined joined) {
    Position has = peerPositions.get(joined.origin());
    return has != null && joined.source() != null && has.includes(joined.source());
  }

  /** Forwards the changes that were deferred up to a time. Returns false if some need a scan. */
  boolean forwardUpTo(long timeMs, Consumer<CrdtKey> queue) {
    boolean isComplete = true;
    while (!waiting.isEmpty() && waiting.element().sinceMs <= timeMs) {
      Waiting first = waiting.remove();
      keys -= first.size;
      Map<ObjectKey, List<CrdtKey>> changed = first.joined.keys();
      if (changed == null) {
        isComplete = false;
      } else {
        changed.values().forEach(ofObject -> ofObject.forEach(queue));
      }
    }
    return isComplete;
  }

  /** Forwards the tombstones whose keys are known. */
  void forwardTombstones(Consumer<CrdtKey> queue) {
    for (Waiting each : waiting) {
      if (each.hasTombstones && each.joined.keys() != null) {
        each.hasTombstones = false;
        each.joined.tombstones().forEach(queue);
      }
    }
  }

  /** Forwards the changes that a sync covers, unless an earlier one has. Returns false if they are not all known. */
  boolean forward(Covered covered, Consumer<CrdtKey> queue) {
    for (Waiting each : waiting) {
      Map<ObjectKey, List<CrdtKey>> changed = each.joined.keys();
      if (changed == null) {
        return false;
      }
      List<CrdtKey> ofObject = changed.get(covered.object());
      if (ofObject != null && ofObject.stream().anyMatch(covered)) {
        each.synced = each.synced == null ? new HashSet<>() : each.synced;
        if (each.synced.add(covered)) {
          ofObject.stream().filter(covered).forEach(queue);
        }
      }
    }
    return true;
  }

  /** Returns a number that all waiting changes exceed. */
  long after() {
    return after(each -> true);
  }

  /** Returns a number that all waiting tombstones exceed. */
  long tombstonesAfter() {
    return after(each -> each.hasTombstones);
  }

  private long after(Predicate<Waiting> counts) {
    return waiting.stream()
        .filter(counts)
        .mapToLong(each -> each.joined.after())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
