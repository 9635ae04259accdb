package io.miso.node.replication.uplink;

import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Counts the functions that each child site has announced or written, over all its uplinks. A function counts for as long as this node stores data of it, so a
 * site gains nothing by leaving it out of its record. Thread-safe.
 */
public final class ChildFunctions {
  /** A function counts for at least this long, because its states may not have been joined yet. */
  static final long MIN_COUNTED_MS = 60_000;

  /** For each site, the time at which it last used each function. Each inner map is its own lock, so sites do not wait for each other. */
  private final Map<String, Map<String, Long>> bySite = new ConcurrentHashMap<>();

  /** For each site, those of its counted functions in which it has changed another type than a log, or has read a log as a consumer. */
  private final Map<String, Set<String>> edited = new ConcurrentHashMap<>();

  /** Returns those of a site's functions that it has not edited. */
  public List<String> appendOnly(String site, List<String> functions) {
    return functions.stream()
        .filter(Predicate.not(edited.getOrDefault(site, Set.of())::contains))
        .toList();
  }

  /** Notes a state of a site that has changed this node's replica. A log can also have the consumers of this site. */
  void changed(String site, String function, Crdt<?> theirs, Predicate<ReplicaId> isOfOtherSite) {
    Set<String> functions = edited.computeIfAbsent(site, same -> ConcurrentHashMap.newKeySet());
    if (!functions.contains(function)
        && (!(theirs instanceof AppendLog log) || log.hasConsumerOn(isOfOtherSite))) {
      functions.add(function);
    }
  }

  /** Counts functions for a site. Returns false, and counts none, if new ones among them would exceed the limit. */
  boolean admit(
      String site, Set<String> functions, int limit, Predicate<String> isStored, long nowMs) {
    Map<String, Long> counted = bySite.computeIfAbsent(site, same -> new HashMap<>());
    synchronized (counted) {
      boolean hasNew = !counted.keySet().containsAll(functions);
      boolean isAdmitted = admit(counted, functions, limit, isStored, nowMs);
      Set<String> ofSite = edited.get(site);
      if (hasNew && ofSite != null) {
        ofSite.retainAll(counted.keySet());
      }
      return isAdmitted;
    }
  }

  private static boolean admit(
      Map<String, Long> counted,
      Set<String> functions,
      int limit,
      Predicate<String> isStored,
      long nowMs) {
    long added = functions.stream().filter(each -> !counted.containsKey(each)).count();
    if (added > 0) {
      counted
          .entrySet()
          .removeIf(each -> nowMs - each.getValue() >= MIN_COUNTED_MS
              && !functions.contains(each.getKey())
              && !isStored.test(each.getKey()));
      if (counted.size() + added > limit) {
        return false;
      }
    }
    functions.forEach(function -> counted.put(function, nowMs));
    return true;
  }
}
