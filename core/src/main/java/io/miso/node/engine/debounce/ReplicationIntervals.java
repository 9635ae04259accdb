package io.miso.node.engine.debounce;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How long a CRDT's changes wait before they are sent: its own interval, else its function's, else
 * the node's. An interval may change at any time; the caller that changes it must notify the
 * replicas. Thread-safe.
 */
public final class ReplicationIntervals {
  /** A longer interval is assumed to be a mistake. */
  public static final Duration LONGEST = NodeSettings.Replication.LONGEST_INTERVAL;

  /** The maximum number of CRDTs per function with their own interval. */
  private static final int MAX_CRDTS_PER_FUNCTION = 100_000;

  private final LimitCounts limits;
  private final Duration ofNode;
  private final boolean isNodeDefault;
  private final int mostFunctions;
  private final int mostCrdtsPerFunction;
  private final ConcurrentHashMap<String, Duration> ofFunctions;
  private final ConcurrentHashMap<String, ConcurrentHashMap<CrdtKey, Duration>> ofCrdts =
      new ConcurrentHashMap<>();
  private final Set<String> configured;

  /** The functions and CRDTs that {@link #evictUnused} found unused in its last run. */
  private final Set<Object> unused = ConcurrentHashMap.newKeySet();

  public ReplicationIntervals(NodeSettings settings, LimitCounts limits) {
    this.limits = limits;
    ofNode = settings.replication().interval();
    isNodeDefault = settings.replication().isIntervalDefault();
    ofFunctions = new ConcurrentHashMap<>(settings.replication().intervals());
    configured = settings.replication().intervals().keySet();
    mostFunctions = settings.limits().functions();
    mostCrdtsPerFunction = Math.min(MAX_CRDTS_PER_FUNCTION, settings.limits().crdtsPerObject());
  }

  public Duration of(CrdtKey key) {
    Duration own = own(key);
    return own != null ? own : of(key.object().function());
  }

  /** Returns the interval of the function's CRDTs that have none of their own. */
  public Duration of(String function) {
    return ofFunctions.isEmpty() ? ofNode : ofFunctions.getOrDefault(function, ofNode);
  }

  /** Returns null if the CRDT has no interval of its own. */
  public @Nullable Duration own(CrdtKey key) {
    Map<CrdtKey, Duration> ofItsCrdts =
        ofCrdts.isEmpty() ? null : ofCrdts.get(key.object().function());
    return ofItsCrdts == null ? null : ofItsCrdts.get(key);
  }

  /** Returns true if an operator or a program has set the interval of the node or of the function. */
  public boolean isConfigured(String function) {
    return !isNodeDefault || ofFunctions.containsKey(function);
  }

  /**
   * Sets the interval for all CRDTs of a function that have none of their own.
   *
   * @param interval null to use the node's interval
   * @throws LimitException if too many functions have their own interval
   */
  public void set(String function, @Nullable Duration interval) {
    set(ofFunctions, function, interval, mostFunctions, Limit.FUNCTIONS);
  }

  /**
   * Sets the interval of one CRDT.
   *
   * @param interval null to use the function's interval
   * @throws LimitException if too many CRDTs of the function have their own interval
   */
  public void set(CrdtKey key, @Nullable Duration interval) {
    String function = key.object().function();
    if (interval == null) {
      ofCrdts.computeIfPresent(function, (f, known) -> {
        known.remove(key);
        return known.isEmpty() ? null : known;
      });
    } else if (!ofCrdts.containsKey(function) && ofCrdts.size() >= mostFunctions) {
      throw tooMany(mostFunctions, Limit.FUNCTIONS);
    } else {
      ofCrdts.compute(function, (f, known) -> {
        ConcurrentHashMap<CrdtKey, Duration> ofItsCrdts =
            known == null ? new ConcurrentHashMap<>() : known;
        set(ofItsCrdts, key, interval, mostCrdtsPerFunction, Limit.CRDTS_PER_OBJECT);
        return ofItsCrdts;
      });
    }
  }

  /**
   * Removes the intervals of functions and CRDTs that were unused at two calls in a row, so that they do not fill the limits. Intervals stay while their
   * table is at most half full, because a program may set one long before it writes.
   */
  public void evictUnused(Predicate<String> functionIsUsed, Predicate<CrdtKey> crdtIsUsed) {
    Set<Object> found = new HashSet<>();
    if (ofFunctions.size() > mostFunctions / 2) {
      evictUnused(ofFunctions, functionIsUsed.or(configured::contains), found);
    }
    boolean manyFunctions = ofCrdts.size() > mostFunctions / 2;
    for (String function : ofCrdts.keySet()) {
      ofCrdts.computeIfPresent(function, (name, intervals) -> {
        if (manyFunctions || intervals.size() > mostCrdtsPerFunction / 2) {
          evictUnused(intervals, crdtIsUsed, found);
        }
        return intervals.isEmpty() ? null : intervals;
      });
    }
    unused.retainAll(found);
  }

  private <K> void evictUnused(Map<K, Duration> intervals, Predicate<K> isUsed, Set<Object> found) {
    intervals.keySet().removeIf(key -> {
      if (isUsed.test(key)) {
        return false;
      }
      boolean isFirstTime = unused.add(key);
      if (isFirstTime) {
        found.add(key);
      }
      return !isFirstTime;
    });
  }

  private <K> void set(
      ConcurrentHashMap<K, Duration> intervals,
      K key,
      @Nullable Duration interval,
      int most,
      Limit limit) {
    if (interval == null) {
      intervals.remove(key);
    } else if (!intervals.containsKey(key) && intervals.size() >= most) {
      throw tooMany(most, limit);
    } else {
      unused.remove(key);
      intervals.put(key, interval);
    }
  }

  private LimitException tooMany(int most, Limit limit) {
    return new LimitException("replication interval limit reached: " + most + " intervals are set "
        + limits.refusedBy(limit));
  }
}
